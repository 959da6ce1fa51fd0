/* A preloaded library that gives every process the same "random" bytes, as two copies of one memory snapshot may get. */
#include <string.h>
#include <sys/random.h>

ssize_t getrandom(void *buffer, size_t length, unsigned flags)
{
	(void)flags;
	memset(buffer, 7, length);
	return (ssize_t)length;
}

int getentropy(void *buffer, size_t length)
{
	memset(buffer, 7, length);
	return 0;
}
