/* Provides the simulator's remaining stubs for functions that guard calls: clocks, messages and queries about
 * processes. */
#include <stdarg.h>
#include <stdio.h>

#include "base/output.h"
#include "client/cluster.h"
#include "client/mount/name.h"
#include "client/proc/process.h"
#include "client/mount/request.h"
#include "commands/guard/child.h"
#include "commands/guard/reenter.h"
#include "commands/guard/report.h"
#include "commands/guard/tail.h"
#include "commands/guard/warden_log.h"
#include "world.h"

#define SLEPT_MS 4321 /* how far CLOCK_MONOTONIC is behind */

/* The linker puts these in the place of functions that share a file with others that are needed. */
__typeof__(say) __wrap_say;
__typeof__(advice_lokt) __wrap_advice_lokt;

int64_t boot_ms(void)
{
	return world.now_ms;
}

int64_t monotonic_ms(void)
{
	return world.now_ms - SLEPT_MS;
}

void __wrap_say(const char *format, ...)
{
	char text[REPORT_TEXT];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	tell("%s says: %s", name_of(world.self), text);
}

void report_spell(
	char out[REPORT_TEXT], const struct duty *duty, const struct report *report, bool inquire)
{
	if (world.self == WARDEN) /* guard is gone */
		judge_report(report);
	snprintf(out, REPORT_TEXT, "report %d", (int)report->kind);
}

void warden_log(const char *text)
{
	tell("the warden logs: %s", text);
}

void warden_log_flush(void)
{
}

char process_state(int64_t pid)
{
	return world.processes[pid].stopped ? 'T' : 'S';
}

enum container_end process_container_end(void)
{
	return world.plan.container ? CONTAINER_ENDS : CONTAINER_STAYS;
}

const char *__wrap_advice_lokt(void)
{
	return "lokt";
}

void name_first(char *out, size_t room, const char *names)
{
	snprintf(out, room, "%s", names);
}

void request_write(const struct request *request, char out[REQUEST_ROOM])
{
}

void marker_name(char out[MARKER_TEXT], uint64_t token)
{
}

void cluster_doubt_say(const struct mount *mount, const char *names, int err)
{
}

void mount_blindness_say(const struct mount *mount)
{
}

void inheritance_drop(void)
{
}

int64_t tail_size(void)
{
	return -1;
}

void tail_keep(const struct duty *duty, struct tail tail)
{
}
