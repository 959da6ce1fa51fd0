/* Defines the notice: a checkpoint that tells a host of 0.15.0 to upgrade. See host.h, and the rule "frames" in ../README.md. */
#include "fs/cluster/host/host.h"

/* This is an empty cluster as 0.15.0 saves it, except that it names version 8 of the rules. That release must load it, so never
 * change it. */
static const char empty[] =
	"\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\7GENESIS\300\204=\0\0\0\0\0\0\0\0\0\0\0\0\215\2"
	"{\"seq\":0,\"ts\":\"1970-01-01T00:00:00.000Z\",\"event\":\"checkpoint\",\"format\":9,\"uid\":0,"
	"\"host\":\"\",\"pid\":0,\"next_token\":1,\"token_limit\":9223372036854775807,"
	"\"settings\":{\"rules\":8},\"holds\":[],\"freezes\":[],\"waiters\":[],\"deadlines\":[],"
	"\"kept\":[],\"denials\":[],\"users\":[],\"writes\":[]}"
	"\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0";

/* The notice's batch count, which is part of its key in etcd. Hosts delete old checkpoints by a range of keys, and a count
 * this high is never in that range. */
static constexpr uint64_t COUNT = 1ULL << 62;

struct checkpoint_ref notice_ref(void)
{
	const struct bytes bytes = {empty, sizeof(empty) - 1};

	return (struct checkpoint_ref){
		.count = COUNT, .size = bytes.len, .hash = hash_of(bytes), .part_size = bytes.len};
}

struct etcd_change notice_change(const struct cluster *cluster, char key[KEY_ROOM])
{
	const struct checkpoint_ref mark = notice_ref();

	part_key(cluster, &mark, 0, key);
	return (struct etcd_change){.key = key, .value = empty, .len = mark.size};
}
