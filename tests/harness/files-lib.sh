# shellcheck shell=bash
# Functions for the tests of files/ and run/. Source lib.sh first.
F=$M/files R=$M/run

# tree FOLDER: its contents and attributes except the times, to compare with later.
tree() {
	(
		cd "$1" || exit 1
		find . -mindepth 1 -printf '%P %y %m %U %G %n %s %l\n' | sort
		find . -type f -exec sha256sum {} + | sort
	)
}

# version FILE: the number of changes to its contents.
version() {
	python3 -c 'import os, sys; print(os.getxattr(sys.argv[1], "user.lokt.version").decode())' "$1"
}

# no_strays: the state directory has contents only for files that are not empty.
no_strays() {
	local files
	unless_cluster 'Locks and files are stored in etcd, not in the state directory' || return 0
	[ -d "$S/contents" ] || return 1
	files=$(find "$F" "$R" \( -type f -o -type l \) -size +0 -printf '%i\n' | sort -u | wc -l)
	[ "$(find "$S/contents" -mindepth 1 -size +0 | wc -l)" = "$files" ]
}

# listings_follow READER WRITER: folders that are open in the first mount list what changes through the second.
listings_follow() {
	python3 - "$@" <<'END'
import os, sys
reader, writer = sys.argv[1:]
fds = {name: os.open(f"{reader}/{name}", os.O_RDONLY)
       for name in ("run", "files", "locks", "leases", "freezes", "status")}

def listed(wanted: bool) -> None:
    if reader != writer:
        open(f"{reader}/locks/catch-up").close()
    for folder, fd in fds.items():
        names = os.listdir(fd)
        assert any(name.startswith("listed") for name in names) == wanted, (folder, names)

for _ in range(2):
    for path in "run/listed", "files/listed", "leases/listed-lease", "freezes/listed-freeze":
        with open(f"{writer}/{path}", "w") as file:
            file.write("1m\n")
    listed(True)
    for path in "run/listed", "files/listed", "leases/listed-lease", "freezes/listed-freeze":
        os.unlink(f"{writer}/{path}")
    listed(False)
    with open(f"{reader}/locks/listed"):
        assert "listed" in os.listdir(fds["locks"])
    assert "listed" not in os.listdir(fds["locks"])
END
}
