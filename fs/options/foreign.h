/* Decides whether to pass on, ignore or refuse each general mount option of mount(8), fuse(8) and fstab(5). */
#ifndef FS_FOREIGN_H
#define FS_FOREIGN_H

/* How loktfs treats a general mount option, one that is not Lokt's own. */
enum foreign {
	FOREIGN_UNKNOWN,
	FOREIGN_IGNORED, /* accepted and ignored, since it would change nothing */
	FOREIGN_FUSE,    /* passed on to libfuse and the kernel */
	FOREIGN_IDLE,    /* accepted, but without the effect that its user expects */
	FOREIGN_REFUSED, /* refused: Lokt cannot work with it, or spells it differently */
};

/* Returns how to treat a mount option that is not Lokt's own, given as NAME or NAME=VALUE. For FOREIGN_REFUSED it
 * stores the reason in `*why`. */
enum foreign foreign_find(const char *option, const char **why);

#endif
