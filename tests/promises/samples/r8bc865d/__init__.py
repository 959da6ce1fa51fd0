"""The samples of the release 8bc865d, and what it added to the first release."""
