/* The backend of a single host: it steps the engine, appends to the log on its disk, and then answers. */
#include "host.h"

const struct backend backend_local = {.kernel_caches = true};
