"""The samples of the release 9477774, and what it added to 8bc865d."""
