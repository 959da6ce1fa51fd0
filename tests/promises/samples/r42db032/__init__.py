"""The samples of the release 42db032, and what it added to c4b3fc3. All of it runs on the machine of ../box.sh."""
