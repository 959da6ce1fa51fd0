/* See trust.h. */
#include "trust.h"

#include <errno.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <stdlib.h>

#include "core/base/text.h"

#define BUNDLE_MAX (64 << 20) /* bytes; a system has less than 1 MiB */

/* The bytes and the parsed entries of a PEM file, from the last time that it was loaded successfully. */
struct ca_bundle {
	struct text bytes;
	STACK_OF(X509_INFO) * entries; /* NULL if it has never loaded */
};

/* Puts an errno into OpenSSL's queue, and returns false. */
static bool errno_raise(int error)
{
	ERR_raise(ERR_LIB_SYS, error);
	return false;
}

static bool bytes_read(const char *path, struct text *bytes)
{
	FILE *file = fopen(path, "re");
	char block[4096];
	size_t len;

	if (!file)
		return errno_raise(errno);
	while (!bytes->failed && bytes->len <= BUNDLE_MAX &&
		(len = fread(block, 1, sizeof(block), file)))
		text_add(bytes, block, len);
	const int error = ferror(file) ? errno : 0;

	fclose(file);
	if (error || bytes->failed)
		return errno_raise(error ? error : ENOMEM);
	return bytes->len <= BUNDLE_MAX || errno_raise(EFBIG);
}

static bool entries_parse(struct ca_bundle *bundle)
{
	static char no_passphrase[] = ""; /* or OpenSSL would prompt for one */
	const struct text *bytes = &bundle->bytes;
	BIO *input = BIO_new_mem_buf(bytes->len ? bytes->data : "", (int)bytes->len);

	bundle->entries = input ? PEM_X509_INFO_read_bio(input, NULL, NULL, no_passphrase) : NULL;
	BIO_free(input);
	for (int i = 0; i < sk_X509_INFO_num(bundle->entries); i++)
		if (sk_X509_INFO_value(bundle->entries, i)->x509)
			return true;
	ERR_raise(ERR_LIB_X509, X509_R_NO_CERTIFICATE_OR_CRL_FOUND);
	return false;
}

static bool bundle_has(const struct ca_bundle *bundle, const struct text *bytes)
{
	return bundle->entries && bundle->bytes.len == bytes->len &&
		memcmp(bundle->bytes.data, bytes->data, bytes->len) == 0;
}

static void bundle_finish(struct ca_bundle *bundle)
{
	text_finish(&bundle->bytes);
	sk_X509_INFO_pop_free(bundle->entries, X509_INFO_free);
}

/* Reads the file again, and parses it if its bytes have changed. Returns false, and leaves `bundle` as it was, if the
 * file cannot be loaded. */
static bool bundle_refresh(struct ca_bundle *bundle, const char *path)
{
	struct ca_bundle fresh = {0};
	const bool loaded = bytes_read(path, &fresh.bytes) &&
		(bundle_has(bundle, &fresh.bytes) || entries_parse(&fresh));

	if (loaded && fresh.entries) {
		bundle_finish(bundle);
		*bundle = fresh;
	} else {
		bundle_finish(&fresh);
	}
	return loaded;
}

static bool bundle_add(const struct ca_bundle *bundle, X509_STORE *store)
{
	for (int i = 0; i < sk_X509_INFO_num(bundle->entries); i++) {
		X509 *certificate = sk_X509_INFO_value(bundle->entries, i)->x509;

		if (certificate && !X509_STORE_add_cert(store, certificate))
			return false;
	}
	return true;
}

bool trust_file(SSL_CTX *context, const char *path)
{
	static struct ca_bundle bundle;

	return bundle_refresh(&bundle, path) &&
		bundle_add(&bundle, SSL_CTX_get_cert_store(context));
}

/* Adds OpenSSL's default CA directories, as X509_STORE_set_default_paths() does. OpenSSL reads a CA from them when a handshake
 * needs it, and then keeps it in the store even if its file is removed. So each connection needs a new store. */
static bool directories_add(X509_STORE *store)
{
	X509_LOOKUP *by_hash = X509_STORE_add_lookup(store, X509_LOOKUP_hash_dir());
	X509_LOOKUP *by_uri = X509_STORE_add_lookup(store, X509_LOOKUP_store());

	if (!by_hash || !by_uri)
		return false;
	X509_LOOKUP_add_dir(by_hash, NULL, X509_FILETYPE_DEFAULT);
	X509_LOOKUP_add_store(by_uri, NULL);
	return true;
}

/* The CAs go into a separate store that only verifies etcd. If they were in the context's usual store, OpenSSL would also use
 * them to complete the certificate chain that this host sends. */
bool trust_system(SSL_CTX *context)
{
	static struct ca_bundle bundle;
	const char *path = secure_getenv(X509_get_default_cert_file_env());
	X509_STORE *store = X509_STORE_new();

	bundle_refresh(&bundle, path ? path : X509_get_default_cert_file());
	const bool trusted = store && bundle_add(&bundle, store) && directories_add(store) &&
		SSL_CTX_set1_verify_cert_store(context, store);

	X509_STORE_free(store);
	return trusted;
}
