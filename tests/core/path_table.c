/* Tests path.h with tables of examples: how a file's path becomes a lock name, and how that lock name is written as a file
 * name. */
#include "harness/check.h"
#include "core/base/err.h"
#include "core/base/path.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static void paths(void)
{
	static const struct {
		const char *path, *file;
	} good[] = {
		{"run/x", "run%2Fx"},
		{"files/a b/x.lock", "files%2Fa b%2Fx.lock"},
		{"run/%2F", "run%2F%252F"},
		{"run/...", "run%2F..."},
		{"run/.a+b@c~\n\xff", "run%2F.a+b@c~\n\xff"},
	};
	static const char *const bad[] = {"", "/", "run", "run/", "/run/x", "runs/x", "locks/x",
		"./run/x", "run//x", "run/x/", "run/.", "run/../x"};
	char name[NAME_MAX_LEN + 1], file[NAME_MAX_LEN + 1], back[NAME_MAX_LEN + 1];

	for (size_t i = 0; i < COUNT(good); i++) {
		CHECK(path_name(good[i].path, name));
		CHECK_STRING(name, good[i].path);
		CHECK(name_is_path(name) && !names_are_group(name) && !path_is_short(name));
		path_escape(name, file);
		CHECK_STRING(file, good[i].file);
		CHECK_EQUAL(path_unescape(file, strlen(file), back), OK);
		CHECK_STRING(back, name);
	}
	for (size_t i = 0; i < COUNT(bad); i++)
		if (path_name(bad[i], name))
			check_fail(__FILE__, __LINE__, "%s is accepted", bad[i]);
	CHECK(names_are_group("a+b") && !name_is_path("a+b"));
}

static void grants(void)
{
	static const struct {
		const char *text, *name;
	} good[] = {
		{"run%2Fx@token=7", "run/x"},
		{"run%2fx@token=7", "run/x"},
		{"run%2F%41%2@token=7", "run/%41%2"},
		{"run%2Fx@token=1@token=7", "run/x@token=1"},
	};
	static const char *const bad[] = {"", "token=7", "@token=7", "x@token=7", "run%2Fx",
		"run%2Fx@", "run%2Fx@token", "run%2Fx@token=", "run%2Fx@token=x", "run%2Fx@ttl=7",
		"run%2Fx@token=7,try", "run%2F..@token=7", "run%252Fx@token=7"};
	struct spec spec;

	for (size_t i = 0; i < COUNT(good); i++) {
		CHECK_EQUAL(path_grant_parse(good[i].text, strlen(good[i].text), &spec), OK);
		CHECK_STRING(spec.names, good[i].name);
		CHECK_EQUAL(spec.token, 7);
	}
	for (size_t i = 0; i < COUNT(bad); i++)
		if (path_grant_parse(bad[i], strlen(bad[i]), &spec) != ERR_INVALID)
			check_fail(__FILE__, __LINE__, "%s is accepted", bad[i]);
}

static void lengths(void)
{
	char file[SPEC_MAX + 1] = "run%2F";
	struct spec spec;

	memset(file + 6, 'x', sizeof(file) - 6);
	CHECK_EQUAL(path_unescape(file, SPEC_MAX, spec.names), OK);
	CHECK_EQUAL(path_unescape(file, SPEC_MAX + 1, spec.names), ERR_TOO_LONG);
	CHECK_EQUAL(path_grant_parse(file, SPEC_MAX + 1, &spec), ERR_TOO_LONG);
	CHECK_EQUAL(path_unescape("run%2Fx%25", 9, spec.names), OK);
	CHECK_STRING(spec.names, "run/x%2");
}

/* Checks ever longer paths that repeat `piece`, which has `width` bytes when escaped. */
static void check_growing(const char *piece, size_t width)
{
	char path[1024] = "run/", before[NAME_MAX_LEN + 1] = "";
	char name[NAME_MAX_LEN + 1], file[NAME_MAX_LEN + 1];

	for (size_t n = 1; n < 200; n++) {
		CHECK(path_name(strcat(path, piece), name));
		const size_t kept = strcspn(name, "~");

		CHECK_EQUAL(path_is_short(name), strlen("run%2F") + n * width > NAME_MAX_LEN);
		CHECK(strncmp(name, path, kept) == 0 && (path[kept] & 0xc0) != 0x80);
		CHECK(strcmp(name, before) != 0);
		path_escape(name, file);
		CHECK_EQUAL(path_unescape(file, strlen(file), before), OK);
		CHECK_STRING(before, name);
	}
}

static void long_paths(void)
{
	check_growing("x", 1);
	check_growing("%", 3);
	check_growing("a/b", 5);
	check_growing("\xc3\xa9", 2);
	check_growing("\xf0\x9f\x94\x92", 4);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"a clean path is a name and a file name", paths},
		{"a grant is a file name and a token", grants},
		{"input ends at its length", lengths},
		{"long paths stay distinct and keep their letters whole", long_paths},
	};

	return CHECK_RUN(cases);
}
