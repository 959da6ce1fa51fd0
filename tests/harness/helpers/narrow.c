/* A 32-bit program without a C library, built by narrow.sh. It opens the file in its argument read-only and without
 * O_LARGEFILE. If that fails, it exits with the errno. Otherwise it exits with 0 after a byte or the end of its standard
 * input. */
static int call(int number, long a, long b, long c)
{
	int result;

	__asm__ volatile("int $0x80"
			 : "=a"(result)
			 : "a"(number), "b"(a), "c"(b), "d"(c)
			 : "memory");
	return result;
}

enum { SYS_EXIT = 1, SYS_READ = 3, SYS_OPEN = 5 };

__attribute__((used)) static void run(const long *stack) /* argc, then argv */
{
	char byte;
	int fd = call(SYS_OPEN, stack[2], 0, 0);

	if (fd >= 0)
		call(SYS_READ, 0, (long)&byte, 1);
	call(SYS_EXIT, fd < 0 ? -fd : 0, 0, 0);
}

__asm__(".globl _start\n_start:\n\tpush %esp\n\tcall run");
