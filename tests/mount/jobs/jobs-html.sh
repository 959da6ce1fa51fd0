#!/usr/bin/env bash
# suites: checked
# lokt jobs --html: its exit codes on a mount, then its timeline and size on hand-written logs. playground/jobs-page.sh
# tests the page in a browser.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
export LOKT_MOUNT=$M TZ=UTC

lokt_start
code 0 jobs --html
told '<code>lokt guard hello -- echo hello</code>'
code 0 guard hello -- echo hello
code 0 jobs --html
told '<title>No job is watched'
code 0 guard good --overdue-after 1h -- true
code 0 jobs --html --since 10 minutes ago
told '<title>All watched jobs are well'
code 1 guard bad --overdue-after 1h -- false
ln -s "$M" "a b"
code 0 jobs --html --mount "$T/a b"
told '<title>1 job in trouble'
told "<code>lokt --mount '$T/a b' why bad</code>"
code 0 jobs --html 'go*'
told '<title>The selected watched jobs are well'
told 'only the jobs that match <kbd>go*</kbd>.'
code 3 jobs --html missing
told '<title>1 name matches no job'
refute "the page offers a first job" grep -q 'guard hello' said
code 3 jobs --html good missing 'other*'
told '<title>2 names match no job'
told 'only the jobs that match <kbd>good, missing, other*</kbd>.'
told '<p class="notice">No job matches <kbd>missing, other*</kbd>.'
told '<a>good</a><b>ok</b>'
refute "only the operands" grep -q '>bad<' said
refute "only trouble has a card" grep -q '<article' said
for flags in '--html --json' '--html --trouble' '--html --forget bad' '--since 1h' '--html --since soon' '--html --since 2999-01-01'; do
	# shellcheck disable=SC2086 # several words
	code 64 jobs $flags
done
"$LOKT" jobs --html >/dev/full 2>said
same "a full disk" 1 $?
lokt_stop
code 3 jobs --html good --mount "$T/<b>"$'\xff\xe2\x80\xae'
told '<title>The mount is down'
refute "a name is called unknown" grep -q 'No job matches' said
check "the page says why, as text" grep -q '<p class="notice">.*/&lt;b&gt;??[^?]' said

# ---- a directory stands in for the mount. With --since 12h, a column is a minute ----
mkdir written && export LOKT_MOUNT=$T/written
since=2026-01-28T00:00:00Z seq=0
# line HH:MM:SS EVENT MEMBERS
line() {
	echo "{\"seq\":$((++seq)),\"ts\":\"2026-01-28T$1.000Z\",\"event\":\"$2\",$3,\"prev\":\"\"}"
}
# board NAME…: these jobs are watched.
board() {
	printf '%s\n' "$@" | jq -cRn '{now: "2026-01-28T12:00:00.000Z", jobs: [inputs | {name: ., uid: 0, watch: {}}],
		declared: [{name: "spared", file: "spared"}]}' >written/jobs.json
}
# shows NAME TEXT…: the lane of this job has each text.
shows() {
	local lane text
	lane=$(tr -d '\n' <said | grep -oP "<a[^>]*>$1</a>.*?</div>") || fail "no lane for $1"
	for text in "${@:2}"; do
		[[ $lane = *"$text"* ]] || fail "the lane of $1 lacks $text: $lane"
	done
}
echo '{"version":1,"now":"2026-01-28T12:00:00.000Z"}' >written/status.json
board busy db slow spared
code 3 jobs --html
told "cannot read the log for the timeline"
told '<a>busy</a>'

{
	line 00:30:00 thaw '"name":"slow"'
	for second in {10..50}; do
		line "01:00:$second" release "\"name\":\"busy\",\"token\":$second,\"held_ms\":5,\"exit\":$((second == 30))"
	done
	line 02:00:00 acquire '"names":["busy","db"],"owner":"maria-7","token":60,"waited_ms":0'
	line 02:20:00 deny '"name":"busy","reason":"held","count":3'
	line 02:30:00 release '"names":["busy","db"],"owner":"maria-7","token":60,"held_ms":1800000'
	line 02:30:00 acquire '"name":"db","owner":"ci","token":61,"waited_ms":600000'
	line 02:31:00 release '"name":"db","token":61,"held_ms":60000,"returned":1'
	line 03:00:00 freeze '"name":"@all","spares":1,"expires_at":"2026-01-28T03:10:00.000Z"'
	line 04:00:00 thaw '"name":"@all"'
	for hour in {5..9}; do
		line "0$hour:00:10" release "\"name\":\"slow\",\"token\":7$hour,\"held_ms\":$((hour < 9 ? 2000 : 9000)),\"exit\":0"
	done
	line 10:00:10 release '"name":"slow","token":80,"held_ms":9000,"exit":0'
} >written/audit.jsonl
code 0 jobs --html --since $since
shows busy '"failed" d="M60 20v-12h1v12z"' '"pin" d="M60.5 4h0"' '40 ok, 1 failed, 3 refused' '"refused" d="M140 23h1"' 'held by <b>maria-7</b>'
shows db '<title>1 without outcome, 1 waited<' '"wait" d="M140 23h11"' 'for <b>maria-7</b><i>busy+db</i>' '"frozen" d="M180 26v-26h11v26z"'
shows slow 'slower: 9.0s, usually 2.0s' 'M480 20v-6h1v6zM540 20v-14h1v14z' '"frozen" d="M30 26v-26h1v26zM180 '
shows spared 'no runs</title></svg>'
same "only one is slower" 1 "$(grep -c '<em>slower' said)"
told '<text x="50.0%" y="14">06:00</text>'
told 'complete only since 2026-01-28 00:30:00 UTC'

# ---- by default the timeline has a day, but that of a new mount begins with its log ----
code 0 jobs --html
told '>since 2026-01-28 00:30:00 UTC'
shows busy '"failed" d="M31 20v-12h1v12z"'
refute "nothing is missing" grep -q 'complete only' said
sed -i 1d written/audit.jsonl
code 0 jobs --html
told '>since 2026-01-27 12:00:00 UTC'

# ---- a prefix freeze shows in the lanes of its names, also in each row of a name that two users run ----
board d db db db-2 dc
jq -c '.jobs[2].uid = 1' written/jobs.json >users && mv users written/jobs.json
{
	line 03:00:00 freeze '"name":"db*","label":"one"'
	line 04:00:00 freeze '"name":"db*","label":"two"'
	line 05:00:00 thaw '"name":"db*","label":"one"'
} >written/audit.jsonl
code 0 jobs --html --since $since
same "frozen lanes" 3 "$(grep -c '"frozen" d="M180 26v-26h540v26z"' said)"
shows d 'no runs</title></svg>'
shows dc 'no runs</title></svg>'

# ---- many jobs in trouble with long names and descriptions get wider columns, and keep their failures ----
long=$(printf '%0120d' 0)
board "$long"{1000..1999}
jq -c '.declared = [{name: "0*", file: "long"}] | .jobs[].trouble = true' written/jobs.json >declared && mv declared written/jobs.json
mkdir written/declared && printf '%01000d' 0 >written/declared/long
awk -v form="$(seq=0 && line %02d:%02d:00 release "\"name\":\"$long%d\",\"token\":1,\"held_ms\":%d,\"exit\":%d")" 'BEGIN {
	for (minute = 0; minute < 720; minute += 12)
		for (job = 1000; job < 2000; job++)
			printf form "\n", minute / 60, minute % 60, job, minute % 7 * 1000, minute == 360
}' >written/audit.jsonl
code 0 jobs --html --since $since
within "the page's bytes" 1000000 1900000 "$(wc -c <said)"
same "each failure shows" 1000 "$(grep -c '<path class="failed" d="M3[0-9][0-9] ' said)"

# ---- rows that do not fit are left out and counted, but not those in trouble; also without a timeline ----
board "$long"{10000..19999}
jq -c '.jobs[-1].trouble = true' written/jobs.json >last && mv last written/jobs.json
for expected in 0 3; do
	code $expected jobs --html --since $since
	within "the bytes of 10,000 rows" 1500000 1900000 "$(wc -c <said)"
	told "<h3>${long}19999</h3>"
	told "$((10001 - $(grep -oE "<a[^>]*>$long" said | wc -l))) more do not fit" # one more is declared
	rm -f written/audit.jsonl
done
