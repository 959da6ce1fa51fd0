/* SHA-256 and base64 from libcrypto, which is loaded at the first call. Loading it at each start would take longer than all else that
 * `lokt guard` does, and few commands need it. These functions stand in for the library's in core/. */
#define OPENSSL_SUPPRESS_DEPRECATED
#include <dlfcn.h>
#include <openssl/evp.h>
#include <openssl/opensslv.h>
#include <openssl/sha.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "base/output.h"

#define QUOTED(word) #word
#define LIBRARY(version) "libcrypto.so." QUOTED(version)

static struct {
	int (*init)(SHA256_CTX *c);
	int (*update)(SHA256_CTX *c, const void *data, size_t len);
	int (*final)(unsigned char *md, SHA256_CTX *c);
	int (*encode)(unsigned char *t, const unsigned char *f, int n);
	int (*decode)(unsigned char *t, const unsigned char *f, int n);
} real;

static pthread_once_t once = PTHREAD_ONCE_INIT;

/* Stores the address of a function in the pointer at `to`, or ends the program. */
static void function_find(void *library, const char *name, void *to)
{
	void *function = library ? dlsym(library, name) : NULL;

	if (!function) {
		say("cannot load OpenSSL: %s; install its library", dlerror());
		exit(CODE_ERROR);
	}
	memcpy(to, &function, sizeof(function));
}

static void library_load(void)
{
	void *library = dlopen(LIBRARY(OPENSSL_SHLIB_VERSION), RTLD_LAZY);

	function_find(library, "SHA256_Init", &real.init);
	function_find(library, "SHA256_Update", &real.update);
	function_find(library, "SHA256_Final", &real.final);
	function_find(library, "EVP_EncodeBlock", &real.encode);
	function_find(library, "EVP_DecodeBlock", &real.decode);
}

int SHA256_Init(SHA256_CTX *c)
{
	pthread_once(&once, library_load);
	return real.init(c);
}

int SHA256_Update(SHA256_CTX *c, const void *data, size_t len)
{
	return real.update(c, data, len);
}

int SHA256_Final(unsigned char *md, SHA256_CTX *c)
{
	return real.final(md, c);
}

int EVP_EncodeBlock(unsigned char *t, const unsigned char *f, int n)
{
	pthread_once(&once, library_load);
	return real.encode(t, f, n);
}

int EVP_DecodeBlock(unsigned char *t, const unsigned char *f, int n)
{
	pthread_once(&once, library_load);
	return real.decode(t, f, n);
}
