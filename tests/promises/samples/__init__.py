"""Checks and makes the samples of the releases. Each release has a folder, and the files here are shared. See ../README.md."""
