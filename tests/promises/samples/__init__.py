"""Checks and makes the samples of the release 8bc865d. See ../README.md."""
