/* Where a static program looks up names. glibc would load the modules that the container's nsswitch.conf lists, and those
 * belong to another glibc. It has the files and DNS built in. */
#include <nss.h>

static void sources_choose(void) __attribute__((constructor));

static void sources_choose(void)
{
	__nss_configure_lookup("passwd", "files");
	__nss_configure_lookup("group", "files");
	__nss_configure_lookup("services", "files");
	__nss_configure_lookup("hosts", "files dns");
}
