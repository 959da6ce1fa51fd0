#include "page.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "request.h"
#include "site.h"

static int folder = -1;

static bool open_folder(const char *base, const char *rest)
{
	char path[PATH_MAX];

	if (snprintf(path, sizeof(path), "%s/%s", base, rest) < (int)sizeof(path))
		folder = open(path, O_PATH | O_DIRECTORY | O_CLOEXEC);
	return folder >= 0;
}

/* Opens the folder with the web page's files. It first looks relative to the program, because a build directory has a
 * link `page` to the source tree's folder, and an installation may have been moved. Then it tries PAGE_FOLDER. */
static bool find_folder(void)
{
	char program[PATH_MAX] = "";

	if (readlink("/proc/self/exe", program, sizeof(program) - 1) > 0) {
		const char *beside = dirname(program);

		if (open_folder(beside, "page") || open_folder(beside, "../share/lokt/playground"))
			return true;
	}
	return open_folder(PAGE_FOLDER, "");
}

bool page_start(const struct web_options *options)
{
	if (options->page ? open_folder(options->page, "") : find_folder())
		return true;
	fprintf(stderr, "lokt-playground: cannot open the page in %s: %s; install Lokt again\n",
		options->page ? options->page : PAGE_FOLDER, strerror(errno));
	return false;
}

/* Returns the content type, or NULL if files with such a name are not served. */
static const char *type_of(const char *path)
{
	static const struct {
		const char *ending, *type;
	} types[] = {
		{".html", "text/html; charset=utf-8"},
		{".css", "text/css; charset=utf-8"},
		{".js", "text/javascript; charset=utf-8"},
		{".svg", "image/svg+xml"},
		{".png", "image/png"},
	};
	const char *ending = strrchr(path, '.');

	for (size_t i = 0; ending && i < sizeof(types) / sizeof(*types); i++)
		if (!strcmp(ending, types[i].ending))
			return types[i].type;
	return NULL;
}

bool page_serve(struct http_request *request)
{
	const char *path = strcmp(request->path, "/") ? request->path : "/index.html";
	const char *type = type_of(path);
	struct MHD_Response *response = NULL;
	struct stat file;
	int fd;

	if (!type || *path != '/' || strstr(path, "/.") || strstr(path, "//"))
		return false;
	if ((fd = openat(folder, path + 1, O_RDONLY | O_CLOEXEC)) < 0)
		return false;
	if (fstat(fd, &file) == 0 && S_ISREG(file.st_mode))
		response = MHD_create_response_from_fd((size_t)file.st_size, fd);
	if (!response) {
		close(fd);
		return false;
	}
	http_set_header(request, "Content-Security-Policy", site_policy());
	reply_send(request, 200, type, response);
	return true;
}
