/* Makes a static program look up users, groups, services and hosts only in files and DNS, which glibc has built in.
 * Otherwise it would load the modules that the container's nsswitch.conf lists, which were built for a different glibc. */
#include <nss.h>

static void sources_choose(void) __attribute__((constructor));

static void sources_choose(void)
{
	__nss_configure_lookup("passwd", "files");
	__nss_configure_lookup("group", "files");
	__nss_configure_lookup("services", "files");
	__nss_configure_lookup("hosts", "files dns");
}
