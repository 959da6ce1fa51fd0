#!/usr/bin/env bash
# suites: once
# The functions of examples/server.py and server.js make the same name of a text as `lokt name`: for the sample of the promises,
# and for seeded texts from the characters and lengths at which the steps differ.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need python3 node
python3 - "$lib_tree/tests/promises/formats/names-1.txt" >texts <<'END'
import random, sys
draw = random.Random(1)
texts = [line.rstrip("\n").split("|", 1)[1] for line in open(sys.argv[1], encoding="utf-8")] + ["acme/eu:42", "db\n", "-", ".", "a-/"]
for _ in range(300):
    letters = draw.choice(["ab_", "a.-", "a-/ ", "aZ9._-/:@+\né٣😀"])
    texts.append("".join(draw.choices(letters, k=draw.choice([1, 2, 5, 47, 48, 49, 90, 128, 129]))))
sys.stdout.buffer.write("".join(f"{text}\0" for text in texts if text).encode())
END
xargs -0 -n 1 "$LOKT" name -- <texts >wanted
same "the names" "$(tr -cd '\0' <texts | wc -c)" "$(wc -l <wanted)"

PYTHONPATH=$lib_tree/examples python3 -B -c 'import server, sys
for text in sys.stdin.buffer.read().decode().split("\0")[:-1]: print(server.lock_name(text))' <texts >python
check "Python's names" diff wanted python
node -e 'for (const text of fs.readFileSync(0, "utf8").split("\0").slice(0, -1)) console.log(require(process.argv[1]).lockName(text))' \
	"$lib_tree/examples/server.js" <texts >javascript
check "JavaScript's names" diff wanted javascript

# Like the command, they refuse an empty text. JavaScript must not take a missing key for the text "undefined" either.
refute "Python names an empty text" env PYTHONPATH="$lib_tree/examples" python3 -B -c 'import server; server.lock_name("")'
for key in "''" undefined null; do
	refute "JavaScript names $key" node -e "require(process.argv[1]).lockName($key)" "$lib_tree/examples/server.js"
done
same "JavaScript's names for numeric ids" "0 42" \
	"$(node -p '[0, 42].map(require(process.argv[1]).lockName).join(" ")' "$lib_tree/examples/server.js")"
