#!/usr/bin/env bash
# suites: once extra
# Each row of the table IN PROGRAMS of lokt(5) waits for its lock, keeps it through a garbage collection, renews it, and
# stops once it is lost. A row is left out if its compiler is missing.
export RUSTUP_HOME=${RUSTUP_HOME:-$HOME/.rustup} # the harness changes HOME
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

# Each of these functions takes the two cells of its row, builds a program, and sets `program` to its command. The program
# prints a line for each step, and a byte on its standard input ends the step.

Python() {
	program=(python3 -uc "import gc, os, sys
path = sys.argv[1]
with $1 as lock:
    while True:
        gc.collect()
        print('step')
        os.read(0, 1)
        $2")
}

Node() {
	program=(node --expose-gc -e "{
		const path = process.argv[1], lock = $1;
		for (;;) { gc(); console.log('step'); fs.readSync(0, Buffer.alloc(1)); $2; }
	}")
}

Go() {
	cat >hold.go <<-END
		package main
		import ("os"; "runtime")
		func main() {
			path := os.Args[1]
			runtime.LockOSThread()
			lock, err := $1
			defer lock.Close()
			for err == nil { runtime.GC(); os.Stdout.WriteString("step\n"); os.Stdin.Read([]byte{0}); _, err = $2 }
			os.Exit(1)
		}
	END
	program=(./hold) && go build hold.go
}

Rust() {
	program=(./hold) && rustc -o hold - <<-END
		use std::{fs::File, io::{stdin, Read, Write}};
		fn main() -> std::io::Result<()> {
			let path = std::env::args().nth(1).unwrap();
			let mut lock = $1;
			loop { println!("step"); stdin().read_exact(&mut [0])?; $2; }
		}
	END
}

Java() {
	cat >Hold.java <<-END
		import java.io.FileOutputStream;
		class Hold {
			public static void main(String[] args) throws Exception {
				String path = args[0];
				try (FileOutputStream lock = $1) {
					for (;;) { System.gc(); System.out.println("step"); System.in.read(); $2; }
				}
			}
		}
	END
	program=(java -cp . Hold) && javac Hold.java
}

C() {
	program=(./hold) && ${CC:-cc} -o hold -x c -include fcntl.h -include stdio.h -include unistd.h - <<-END
		int main(int argc, char **argv)
		{
			const char *path = argv[1];
			int lock = $1;
			do { dprintf(1, "step\n"); getchar(); } while ($2 > 0);
			return 1;
		}
	END
}

declare -A probes=([Python]='python3 -V' [Node]='node -v' [Go]='go version' [Rust]='rustc -V' [Java]='javac -version' [C]="${CC:-cc} -v")

steps_are() {
	[ "$(wc -l <steps)" = "$1" ]
}

# holds NAME: runs the program on this lock.
holds() {
	local pid rival
	hold rival "$1"
	"${program[@]}" "$L/$1@ttl=1h" <&8 >steps 2>said &
	pid=$!
	wait_until 20 grep -q '"waiters":\[{' "$M/status/$1.json" || fail "$1 does not wait: $(<said)"
	let_go "$rival"
	wait_until 10 steps_are 1 || fail "$1 does not start: $(<said)"
	echo >&8
	wait_until 10 steps_are 2 || fail "$1 does not continue: $(<said)"
	same "the hold of $1" "1 3600000" "$(status "$1" '.holder | "\(.renewals) \(.ttl_ms)"')"
	code 0 unlock --force "$1" --mount "$M"
	echo >&8
	wait_until 10 lib_dead $pid && ! wait $pid && steps_are 2 || fail "$1 continues without its lock"
}

lokt_start
mkfifo input
exec 8<>input
"$MANUAL" table lokt.5 'IN PROGRAMS' | sed 1d >rows
same "the rows" "Python Node Go Rust Java C" "$(cut -f 1 rows | xargs)"
while IFS=$'\t' read -r -u 7 language open renew; do
	sh -c "${probes[$language]}" >/dev/null 2>&1 || { echo "left out: $language" && continue; }
	rm -f hold
	"$language" "$open" "$renew" || fail "the row of $language does not compile"
	holds "$language"
done 7<rows
