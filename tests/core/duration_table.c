/* The table of durations: valid ones with their length, and invalid ones. */
#include <string.h>

#include "harness/check.h"
#include "core/base/duration.h"
#include "core/base/err.h"

#define H 3600000ULL
#define M 60000ULL
#define D (24 * H)

static const struct {
	const char *text;
	uint64_t ms;
} valid[] = {
	{"500ms", 500},
	{"2s", 2000},
	{"10m", 10 * M},
	{"1h", H},
	{"1h30m", H + 30 * M},
	{"15", 15000},
	{"0", 0},
	{"0ms", 0},
	{"0h0m0s0ms", 0},
	{"1", 1000},
	{"007", 7000},
	{"1ms", 1},
	{"1m1ms", M + 1},
	{"1h1m1s1ms", H + M + 1001},
	{"1h1ms", H + 1},
	{"90s", 90000},
	{"90m", 90 * M},
	{"59m60s", H},
	{"720h", DURATION_MAX_MS},
	{"719h60m", DURATION_MAX_MS},
	{"719h59m59s1000ms", DURATION_MAX_MS},
	{"2592000", DURATION_MAX_MS},
	{"2592000s", DURATION_MAX_MS},
	{"2592000000ms", DURATION_MAX_MS},
	{"43200m", DURATION_MAX_MS},
	{"0000000000000000000000000000000000000001s", 1000},
	/* more units, and their words */
	{"1d", D},
	{"2w", 14 * D},
	{"1w2d3h4m5s6ms", 9 * D + 3 * H + 4 * M + 5006},
	{"30d", DURATION_MAX_MS},
	{"10min", 10 * M},
	{"10 minutes", 10 * M},
	{"1 hour 30 minutes", H + 30 * M},
	{"1 week", 7 * D},
	{"5 days", 5 * D},
	{"2hrs", 2 * H},
	{"90 sec", 90000},
	{"250 milliseconds", 250},
	/* upper case: 10M is ten minutes */
	{"90S", 90000},
	{"10M", 10 * M},
	{"1H", H},
	{"1MS", 1},
	{"10 Minutes", 10 * M},
	/* fractions */
	{"1.5h", 90 * M},
	{"0.5", 500},
	{"1.5", 1500},
	{"1.25 hours", 75 * M},
	{"0.1s", 100},
	{"1.5ms", 2},
	{"1.5h 30m", 2 * H},
	{"0.000000000000000000000000000001w", 0},
	/* ISO 8601 */
	{"PT10M", 10 * M},
	{"PT1H30M", 90 * M},
	{"PT0.5S", 500},
	{"P1D", D},
	{"P2W", 14 * D},
	{"P1DT12H", 36 * H},
	{"pt10m", 10 * M},
	/* blanks, line ends, a byte-order mark */
	{"1h 30m", 90 * M},
	{" 1s", 1000},
	{"1s ", 1000},
	{"10 ", 10000},
	{"1\n", 1000},
	{"1s\n\n", 1000},
	{"10m\r\n", 10 * M},
	{"\t10\tm\t", 10 * M},
	{"\xef\xbb\xbf"
	 "10m\r\n",
		10 * M},
};

static const char *const invalid[] = {"", " ", "\n", "s", "ms", "h", "-1", "-1s", "+1s", "1,5s",
	"1us", "1ns", "1e3", "0x10", "1mo", "1 month", "1y", "1hourss", "1m.", "s1", "1ss", "1sm",
	"1msms", "1hm", "none", "infinity", "never", "10m ago", "1h-1m", "1h, 30m", "1:30",
	/* a number without its unit, beside one that has it */
	"10s5", "1h30", "1m30", "1h 30", "10 5", "10 5s",
	/* units out of order, or twice */
	"1s1s", "1s1m", "30m1h", "1ms1s", "1h1h", "1h 2 hours",
	/* fractions */
	".5h", ".", "1..5s", "1.5.5s",
	/* ISO 8601: months, and times without their T */
	"P", "PT", "P1M", "P1H", "P10", "PT10", "PT1D", "P1DT", "P1D1H", "T10M", "10MT",
	/* over thirty days */
	"720h1ms", "720h1s", "719h61m", "721h", "31d", "30d1ms", "5w", "30.1d", "2592001",
	"2592001s", "2592000001ms", "43201m", "719h59m59s1001ms", "2592000h", "999999999999",
	"18446744073709551615", "18446744073709551616", "18446744073709551617s", "4294967296h",
	"5124095576030431h", "30500568904944w",
	"99999999999999999999999999999999999999999999999999",
	/* bytes of other alphabets */
	"\xd9\xa1s", "1\xc2\xb5s", "\xef\xbc\x91s", "1\xff", "\xef\xbb", "\xef\xbb\xbf",
	"10m\xef\xbb\xbf"};

static void each_is_as_long_as_it_says(void)
{
	for (size_t i = 0; i < sizeof(valid) / sizeof(valid[0]); i++) {
		uint64_t ms = 42;

		if (duration_parse(valid[i].text, strlen(valid[i].text), &ms) != OK)
			check_fail(__FILE__, __LINE__, "'%s' is refused", valid[i].text);
		if (ms != valid[i].ms)
			check_fail(__FILE__, __LINE__, "'%s' is %llu", valid[i].text,
				(unsigned long long)ms);
	}
}

static void others_are_refused(void)
{
	for (size_t i = 0; i < sizeof(invalid) / sizeof(invalid[0]); i++) {
		uint64_t ms = 42;
		int err = duration_parse(invalid[i], strlen(invalid[i]), &ms);

		if (err != ERR_INVALID || ms != 42)
			check_fail(__FILE__, __LINE__, "'%s' gives %d", invalid[i], err);
	}
}

/* Returns the time of a watch, or 0 if the text is refused. */
static uint64_t watch(const char *text)
{
	uint64_t ms;

	return duration_parse_watch(text, strlen(text), 400 * D, &ms) == OK ? ms : 0;
}

static void only_a_watch_has_months_and_years(void)
{
	uint64_t ms;

	CHECK(watch("1mo") == 32 * D && watch("1 month") == 32 * D && watch("P1M") == 32 * D);
	CHECK(watch("1y") == 367 * D && watch("1 Year") == 367 * D && watch("P1Y") == 367 * D);
	CHECK(watch("3 months 1w") == 103 * D && watch("1y1mo1d") == 400 * D);
	CHECK(watch("1M") == M && watch("PT1M") == M && watch("P1MT1M") == 32 * D + M);
	CHECK(watch("0.750000000y") == 367 * D / 4 * 3);
	CHECK(!watch("13mo") && !watch("2y") && !watch("1d1mo") && !watch("PT1Y"));
	CHECK(duration_parse("0.5mo", 5, &ms) == ERR_INVALID);
	CHECK(duration_parse_up_to("1y", 2, 400 * D, &ms) == ERR_INVALID);
}

static void bytes_that_no_string_has(void)
{
	static const char nul[] = "1s\0", inside[] = "1\0s", before[] = "\0001s";
	uint64_t ms;

	CHECK(duration_parse(nul, sizeof(nul), &ms) == ERR_INVALID);
	CHECK(duration_parse(inside, sizeof(inside) - 1, &ms) == ERR_INVALID);
	CHECK(duration_parse(before, sizeof(before) - 1, &ms) == ERR_INVALID);
	CHECK(duration_parse("1s", 1, &ms) == OK && ms == 1000);
	CHECK(duration_parse("1ms", 2, &ms) == OK && ms == 60000);
	CHECK(duration_parse("5", 0, &ms) == ERR_INVALID);
}

/* Anything made of the bytes that durations are made of: if it is taken, it is in range. */
static void random_text(void)
{
	uint64_t seed = 1;

	for (int i = 0; i < 300000; i++) {
		char text[12];
		size_t len = check_random(&seed) % sizeof(text);
		uint64_t ms = 0;

		for (size_t j = 0; j < len; j++)
			text[j] = "0123456789.hmsdwPT "[check_random(&seed) % 19];
		if (duration_parse(text, len, &ms) == OK)
			CHECK(ms <= DURATION_MAX_MS && len > 0);
	}
}

int main(void)
{
	static const struct check_case cases[] = {
		{"each duration is as long as it says", each_is_as_long_as_it_says},
		{"anything else is refused", others_are_refused},
		{"only a watch has months and years", only_a_watch_has_months_and_years},
		{"the length counts, and no NUL", bytes_that_no_string_has},
		{"random text is refused or in range", random_text},
	};

	return CHECK_RUN(cases);
}
