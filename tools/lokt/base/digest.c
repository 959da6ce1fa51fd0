/* Defines the SHA-256 and base64 functions of libcrypto that the program calls. Each one forwards to the real function, so
 * that libcrypto is loaded only at the first call. */
#define OPENSSL_SUPPRESS_DEPRECATED
#include <openssl/evp.h>
#include <openssl/opensslv.h>
#include <openssl/sha.h>

#include "base/library.h"

#define CRYPTO(name) LIBRARY_ITEM(LIBRARY_FILE("libcrypto", OPENSSL_SHLIB_VERSION), name)

int SHA256_Init(SHA256_CTX *c)
{
	return CRYPTO(SHA256_Init)(c);
}

int SHA256_Update(SHA256_CTX *c, const void *data, size_t len)
{
	return CRYPTO(SHA256_Update)(c, data, len);
}

int SHA256_Final(unsigned char *md, SHA256_CTX *c)
{
	return CRYPTO(SHA256_Final)(md, c);
}

int EVP_EncodeBlock(unsigned char *t, const unsigned char *f, int n)
{
	return CRYPTO(EVP_EncodeBlock)(t, f, n);
}

int EVP_DecodeBlock(unsigned char *t, const unsigned char *f, int n)
{
	return CRYPTO(EVP_DecodeBlock)(t, f, n);
}
