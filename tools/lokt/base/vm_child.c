/* See vm_child.h. */
#include "vm_child.h"

#include <sched.h>
#include <signal.h>

pid_t vm_child_start(int (*run)(void *data), void *data)
{
	static _Alignas(16) char stack[1 << 20];
	const pid_t pid = clone(run, stack + sizeof(stack), CLONE_VM | SIGCHLD, data);

	/* An emulator such as qemu-user refuses to share the memory, so try again with a copy of it. */
	return pid > 0 ? pid : clone(run, stack + sizeof(stack), SIGCHLD, data);
}
