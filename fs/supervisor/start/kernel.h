/* Says at the start what this kernel, or a setting of it, keeps Lokt from doing. */
#ifndef FS_KERNEL_H
#define FS_KERNEL_H

/* Prints a warning for each limit that a user would otherwise meet later. */
void kernel_check(void);

#endif
