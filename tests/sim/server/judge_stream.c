/* Checks the lines that a process gets when it reads the mount's file `audit`. See judge.h. */
#include <stdlib.h>
#include <string.h>

#include "judge.h"
#include "story.h"

static void stream_line(struct file *file)
{
	char *h = strstr(file->part, ",\"h\":\"");
	uint64_t seq =
		strncmp(file->part, "{\"seq\":", 7) == 0 ? strtoull(file->part + 7, NULL, 10) : 0;

	if (strncmp(file->part, "{\"event\":\"missed\"", 17) == 0) {
		file->seq = 0;
		file->cut = false;
		return;
	}
	if (file->cut)
		fail("a reader of audit sees half a line, and is not told that it missed the rest");
	if (world->judge.history_given_up && (!h || strlen(h) < strlen(",\"h\":\"\"}") + 64)) {
		file->cut = true; /* its file was reused */
		return;
	}
	if (!seq || !h)
		fail("a reader of audit sees %s", shown(file->part, file->part_len));
	if (file->seq && seq != file->seq + 1)
		fail("a reader of audit sees line %llu after line %llu", (unsigned long long)seq,
			(unsigned long long)file->seq);
	if (seq > world->judge.seq)
		judge_log();
	if (h && seq < LINES && strncmp(h + 6, world->lines[seq].h, 64) != 0)
		fail("a reader of audit sees another line %llu than the log has",
			(unsigned long long)seq);
	file->seq = seq;
}

void judge_stream(struct file *file, const char *data, size_t len)
{
	file->offset += len;
	for (size_t i = 0; i < len; i++) {
		if (data[i] != '\n') {
			if (file->part_len < PART_ROOM - 1)
				file->part[file->part_len++] = data[i];
			continue;
		}
		file->part[file->part_len] = '\0';
		if (file->part_len < PART_ROOM - 1)
			stream_line(file);
		file->part_len = 0;
	}
}
