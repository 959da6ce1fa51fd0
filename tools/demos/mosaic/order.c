/* See order.h. */
#include "mosaic/order.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

static const char *const words[ORDERS] = {"scanline", "hilbert", "spiral"};

const char *order_word(enum order order)
{
	return words[order];
}

enum order order_parse(const char *word)
{
	int order = 0;

	while (order < ORDERS && strcmp(words[order], word) != 0)
		order++;
	return (enum order)order;
}

/* A pen that goes over the grid and numbers the places as it comes to them. */
struct pen {
	uint32_t *places;
	int64_t gx, gy, count;
};

static void pen_put(struct pen *pen, int64_t x, int64_t y)
{
	pen->places[pen->count++] = (uint32_t)(y * pen->gx + x);
}

static void scanline_lay(struct pen *pen)
{
	for (int64_t y = 0; y < pen->gy; y++)
		for (int64_t x = 0; x < pen->gx; x++)
			pen_put(pen, x, y);
}

/* Returns half of a distance, but an even number of steps if there are more than two. So the parts of the curve meet
 * without a diagonal step where possible. */
static int64_t half_of(int64_t way)
{
	const int64_t half = way / 2, step = (way > 0) - (way < 0);

	return half % 2 && llabs(way) > 2 ? half + step : half;
}

/* Fills the rectangle that begins at (x, y) and extends by (ax, ay) and (bx, by), where one number of each pair is 0. The
 * curve ends at the far end of the near edge. A long rectangle is split into two halves. Any other is filled like
 * Hilbert's curve: along its width, back along its length, and along its width again. The method for any rectangle is
 * from Jakub Cerveny, Generalized Hilbert space-filling curve for rectangular domains. */
static void hilbert_lay(
	struct pen *pen, int64_t x, int64_t y, int64_t ax, int64_t ay, int64_t bx, int64_t by)
{
	const int64_t length = llabs(ax + ay), width = llabs(bx + by);
	const int64_t along_x = (ax > 0) - (ax < 0), along_y = (ay > 0) - (ay < 0);
	const int64_t across_x = (bx > 0) - (bx < 0), across_y = (by > 0) - (by < 0);

	if (width == 1 || length == 1) {
		for (int64_t i = 0; i < length * width; i++)
			pen_put(pen, x + i * (width == 1 ? along_x : across_x),
				y + i * (width == 1 ? along_y : across_y));
	} else if (2 * length > 3 * width) {
		const int64_t hx = half_of(ax), hy = half_of(ay);

		hilbert_lay(pen, x, y, hx, hy, bx, by);
		hilbert_lay(pen, x + hx, y + hy, ax - hx, ay - hy, bx, by);
	} else {
		const int64_t hx = half_of(bx), hy = half_of(by);

		hilbert_lay(pen, x, y, hx, hy, ax / 2, ay / 2);
		hilbert_lay(pen, x + hx, y + hy, ax, ay, bx - hx, by - hy);
		hilbert_lay(pen, x + ax - along_x + hx - across_x, y + ay - along_y + hy - across_y,
			-hx, -hy, ax / 2 - ax, ay / 2 - ay);
	}
}

/* Round the grid from outside in, then turned about. */
static void spiral_lay(struct pen *pen)
{
	int64_t left = 0, right = pen->gx - 1, top = 0, bottom = pen->gy - 1;

	while (left <= right && top <= bottom) {
		for (int64_t x = left; x <= right; x++)
			pen_put(pen, x, top);
		for (int64_t y = top + 1; y <= bottom; y++)
			pen_put(pen, right, y);
		for (int64_t x = right - 1; x >= left && top < bottom; x--)
			pen_put(pen, x, bottom);
		for (int64_t y = bottom - 1; y > top && left < right; y--)
			pen_put(pen, left, y);
		left++, right--, top++, bottom--;
	}
	for (int64_t i = 0, j = pen->count - 1; i < j; i++, j--) {
		uint32_t place = pen->places[i];

		pen->places[i] = pen->places[j];
		pen->places[j] = place;
	}
}

uint32_t *order_lay(enum order order, uint64_t gx, uint64_t gy)
{
	struct pen pen = {
		.places = calloc(gx * gy, sizeof(uint32_t)), .gx = (int64_t)gx, .gy = (int64_t)gy};

	if (!pen.places)
		return NULL;
	switch (order) {
	case ORDER_HILBERT:
		if (gx >= gy)
			hilbert_lay(&pen, 0, 0, pen.gx, 0, 0, pen.gy);
		else
			hilbert_lay(&pen, 0, 0, 0, pen.gy, pen.gx, 0);
		break;
	case ORDER_SPIRAL: spiral_lay(&pen); break;
	default: scanline_lay(&pen);
	}
	return pen.places;
}
