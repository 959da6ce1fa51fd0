/* Loads a shared library at its first use. Loading libcrypto and ncurses at each start would slow down `lokt guard`. */
#ifndef TOOLS_LIBRARY_H
#define TOOLS_LIBRARY_H

#define LIBRARY_QUOTED(word) #word
#define LIBRARY_FILE(name, version) name ".so." LIBRARY_QUOTED(version)

/* Returns the address of a function or a variable in the library `file`, or ends the program. */
void *library_find(const char *file, const char *name);

/* Stands for that function or variable, with its declared type. Each place in the code looks it up once. */
#define LIBRARY_ITEM(file, name)                                                                   \
	(*__extension__({                                                                          \
		static __typeof__(name) *_Atomic address;                                          \
		if (!address)                                                                      \
			address = library_find(file, #name);                                       \
		(__typeof__(name) *)address;                                                       \
	}))

#endif
