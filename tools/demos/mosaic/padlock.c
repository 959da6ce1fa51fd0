/* See padlock.h. Coordinates have their origin in the middle of the picture, and y grows downwards. */
#include "mosaic/padlock.h"

#include <stdbool.h>
#include <stdlib.h>

#define SIDE 720    /* units along the shorter side: 20 for each tile of the default grid */
#define SAMPLES 4   /* along each side of a tile, to smooth the curves */
#define SHADOW 30   /* how far the shadow falls to the right and down */
#define STOP 256    /* steps from one colour of the palette to the next */
#define ARCH (-140) /* y of the centre of the shackle's arch */

struct colour {
	int r, g, b;
};

static const struct colour ink = {30, 18, 52};

/* Blends two colours: returns `from` if `part` is 0 or less, `to` if it is `whole` or more, and a proportional mix in
 * between. */
static struct colour mix(struct colour from, struct colour to, int part, int whole)
{
	part = part < 0 ? 0 : part > whole ? whole : part;
	return (struct colour){from.r + (to.r - from.r) * part / whole,
		from.g + (to.g - from.g) * part / whole, from.b + (to.b - from.b) * part / whole};
}

/* Returns the background colour at `step` of a repeating gradient. The gradient has no yellow and no grey, so the
 * padlock stands out even in eight colours. */
static struct colour palette(int step)
{
	static const struct colour ring[] = {{16, 176, 170}, {24, 120, 224}, {84, 60, 208},
		{164, 48, 190}, {232, 64, 124}, {140, 52, 200}, {40, 96, 220}};
	const int count = sizeof(ring) / sizeof(*ring), stop = step / STOP;

	return mix(ring[stop % count], ring[(stop + 1) % count], step % STOP, STOP);
}

static bool in_circle(int64_t x, int64_t y, int64_t radius)
{
	return x * x + y * y < radius * radius;
}

/* Returns how far `at` lies outside -half to half. */
static int beyond(int at, int half)
{
	return abs(at) > half ? abs(at) - half : 0;
}

static bool in_body(int x, int y)
{
	return in_circle(beyond(x, 170), beyond(y - 120, 110), 50);
}

static bool in_shackle(int x, int y)
{
	const int rise = y < ARCH ? ARCH - y : 0;

	return y < 0 && in_circle(x, rise, 160) && !in_circle(x, rise, 100);
}

static bool in_keyhole(int x, int y)
{
	return in_circle(x, y - 80, 54) || (y > 80 && y < 220 && abs(x) < 20);
}

static struct colour point_colour(int x, int y, struct colour ground)
{
	static const struct colour brass[] = {{255, 228, 110}, {226, 156, 24}};
	static const struct colour steel[] = {{250, 252, 255}, {170, 178, 194}};

	if (in_keyhole(x, y))
		return ink;
	if (in_body(x, y))
		return mix(brass[0], brass[1], x + y + 220, 680);
	if (in_shackle(x, y))
		return mix(steel[0], steel[1], x + y + 360, 480);
	if (in_body(x - SHADOW, y - SHADOW) || in_shackle(x - SHADOW, y - SHADOW))
		return mix(ground, ink, 2, 5);
	return ground;
}

/* Returns the coordinate of the middle of a sample, along an axis of `tiles` tiles. */
static int sample_at(int sample, int tiles, int shorter)
{
	return (2 * sample + 1 - tiles * SAMPLES) * SIDE / (2 * SAMPLES * shorter);
}

void padlock_colour(uint8_t rgb[3], int gx, int gy, int place, uint64_t random)
{
	const int x = place % gx, y = place / gx, shorter = gx < gy ? gx : gy;
	const int first = (uint16_t)random, down = STOP / 2 + (uint8_t)(random >> 16);
	const int across = 2 * STOP * (random >> 63 ? x : gx - 1 - x) / gx;
	const struct colour ground = palette(first + across + down * y / gy);
	const int count = SAMPLES * SAMPLES;
	struct colour sum = {0};

	for (int i = 0; i < count; i++) {
		struct colour one = point_colour(sample_at(x * SAMPLES + i % SAMPLES, gx, shorter),
			sample_at(y * SAMPLES + i / SAMPLES, gy, shorter), ground);

		sum = (struct colour){sum.r + one.r, sum.g + one.g, sum.b + one.b};
	}
	rgb[0] = (uint8_t)(sum.r / count);
	rgb[1] = (uint8_t)(sum.g / count);
	rgb[2] = (uint8_t)(sum.b / count);
}
