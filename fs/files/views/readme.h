/* Declares the text of the file README in the root of the mount. */
#ifndef FS_README_H
#define FS_README_H

/* The text of readme.txt, which must fit a screen of 80 by 24. embed.py writes the definition. */
extern const char readme_text[];

#endif
