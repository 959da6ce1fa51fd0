"""This package records what the clients of a cluster see under injected faults, and checks that record. See README.md."""
