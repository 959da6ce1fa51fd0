/* Decides whether to pass on, ignore or refuse each general mount option of mount(8), fuse(8) and fstab(5). */
#ifndef FS_FOREIGN_H
#define FS_FOREIGN_H

/* What becomes of such an option. */
enum foreign {
	FOREIGN_UNKNOWN,
	FOREIGN_IGNORED, /* nothing would change */
	FOREIGN_FUSE,    /* libfuse and the kernel honour it */
	FOREIGN_IDLE,    /* accepted, but without the effect that its user expects */
	FOREIGN_REFUSED, /* contradicts what Lokt is, or has another spelling here */
};

/* Looks up `option`, with its value. For FOREIGN_REFUSED `*why` is the reason. */
enum foreign foreign_find(const char *option, const char **why);

#endif
