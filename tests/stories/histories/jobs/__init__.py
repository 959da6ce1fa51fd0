"""This package runs real jobs under injected faults, and checks what happens to them. See README.md."""
