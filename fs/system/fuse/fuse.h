/* The one place that names libfuse's header. */
#ifndef FS_FUSE_H
#define FS_FUSE_H

#define FUSE_USE_VERSION 35

#include <fuse_lowlevel.h>

#endif
