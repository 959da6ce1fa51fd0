#!/usr/bin/env bash
# suites: once long
# The lines of lokt-jobs(7) for a chat and for mail, with the real curl and a hook on loopback.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
need curl python3
export LOKT_MOUNT=$M no_proxy='*'
PATH=$LOKT_BUILD:$lib_tree/examples:$PATH

# The hook replies with the status that its path names, or never. It saves each body in a file named after its type.
python3 -c 'import http.server, time
class Hook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.path == "/never":
            open("hanging", "w").close()
            time.sleep(900)
        with open("posted." + self.headers["Content-Type"].split("/")[1], "wb") as file:
            file.write(body)
        self.send_response(int(self.path[1:]))
        self.send_header("Location", "/200")
        self.end_headers()
server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Hook)
print(server.server_port, flush=True)
server.serve_forever()' >port 2>hook.log &
wait_until 10 test -s port || fail "no hook: $(<hook.log)"

url=http://127.0.0.1:$(<port)
HOME=$T sh -ec "$(grep -o '(umask.*chat-hook)' "$lib_tree/tools/docs/lokt-jobs.7.md" | sed "s,https://[^']*,$url/200,")"
same "the mode of the webhook's file" 600 "$(stat -c %a .chat-hook)"

# cron PATTERN [EDIT]: runs the page's line.
cron() {
	sh -c "$(grep "^\*.*chat-alert.sh $1" "$lib_tree/tools/docs/lokt-jobs.7.md" | sed -E "s/^(\S+ +){5}//; ${2-}")"
}

# chat [KEY]: puts the message that the chat shows into the file said.
chat() {
	rm -f posted.*
	check "the line" cron .chat-hook "s/text$/${1:-text}/"
	{ [ ! -e posted.json ] || command jq -er ".${1:-text}" posted.json; } >said || fail "bad JSON: $(<posted.json)"
}

lokt_start
printf '%s\r\n' "$url/never" >slow-hook
cron .chat-hook 's/.chat-hook .trouble/slow-hook .hung/' 2>hung.said &
hung=$!
wait_until 10 test -e hanging || fail "the hook gets no request: $(<hung.said)"
echo "$url" >secret
same "processes that show the URL" "" "$(grep -lsFf secret /proc/[0-9]*/cmdline)"
for file in .missing /dev/null; do
	refute "$file counts as a hook" cron .chat-hook "s,.chat-hook,$file,"
done
code 0 guard backup --overdue-after 1h -- true
chat
told "Lokt on $(uname -n): no job is in trouble"

code 3 guard backup --overdue-after 1h -- sh -c 'echo swordfish >&2; exit 3'
for status in 500 302; do
	refute "a hook's $status counts as a delivery" cron .chat-hook "s,.chat-hook,$url/$status,"
done
chat
told "backup: failed (exit 3"
refute "the job's output is sent" grep swordfish said
cron - >said
told "backup: failed (exit 3"
code 4 guard backup --overdue-after 1h -- sh -c 'exit 4'
chat
same "the message and the mail for a new NOW" "" "$(cat said && cron -)"

touch ./-
check "the mail's line beside a file named -" cron - </dev/null

check "a line with the URL itself, and without a key" cron .chat-hook "s,.chat-hook .trouble text,$url/200 .bare,"
same "its body" "backup exit=2" "$(<posted.x-www-form-urlencoded)"

code 0 lock late 1h --owner other --reason $'"é\\ ```  @all <!here>\ta'
code 2 guard late --try --overdue-after 1ms -- true
wait_until 5 eval '! lokt jobs --trouble late' || fail "the job is not overdue"
chat content
told "late: overdue"
told "\"é\\ ''' ＠all ‹!here>"

for i in {1..40}; do echo 'exit 1' >"$L/a-job-with-a-rather-long-name-$i@overdue=1h"; done
chat content
within "the length of a long message" 1500 2000 "$(wc -c <said)"
told $' more\n```'

lokt_stop
chat
told "cannot tell"
wait $hung
same "curl's code for a hook that hangs" 28 $?
refute "a hook that hangs counts as a delivery" test -e .hung
