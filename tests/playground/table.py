"""Sends the table of requests on standard input to a playground: table.py PORT PORT PORT

A row is: NODE METHOD PATH | headers, separated by ; | body | status | condition

The condition is a Python expression about the reply's `json`, `text` and `headers`. A body that begins with = is an
expression too. A GET row whose status ends with ... is repeated until it holds. Every error must have the common form,
unless its status ends with !, which means that a newer libmicrohttpd refuses the request itself.
"""
import http.client
import json
import re
import sys
import time

connections = [http.client.HTTPConnection("127.0.0.1", int(port), timeout=60) for port in sys.argv[1:]]


def complaint(request, headers, body, status, condition):
    """Returns the reply as text if it is wrong."""
    node, method, path = request.split()
    connection = connections[int(node)]
    connection.request(method, path, eval(body[1:]) if body.startswith("=") else body.encode() or None,
                       dict(header.split(": ") for header in headers.split("; ") if header))
    reply = connection.getresponse()
    text = reply.read().decode()
    value = json.loads(text) if text and reply.headers["Content-Type"] == "application/json" else None
    formless = reply.status < 400 or (status.endswith("!") and value is None)
    if (reply.status == int(status[:3]) and (formless or re.fullmatch(".+: .+; .+", value["error"]))
            and eval(condition or "True", {"json": value, "text": text, "headers": reply.headers})):
        return None
    return f"{reply.status}\n{reply.headers}{text[:2000]}"


for row in sys.stdin:
    cells = [cell.strip() for cell in row.split("|")]
    for _ in range(1000 if cells[3].endswith("...") else 1):
        try:
            wrong = complaint(*cells)
        except (LookupError, TypeError) as error:
            wrong = repr(error)
        if not wrong:
            break
        time.sleep(0.03)
    else:
        sys.exit(f"{row}got: {wrong}")
