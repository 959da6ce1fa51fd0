# Adapts the output of `lowdown -Tman` to a terminal. to-man runs it.

# Code is bold, since a terminal has one typeface. Dashes and quotes stay ASCII, so that commands can be copied.
{ gsub(/\\f(C|\(C[BRI]|\[C[BRI]*\])/, "\\fB") }
!/^\./ && !in_format {
	gsub(/\\?-/, "\\-")
	gsub(/'/, "\\(aq")
}
/^\.TS/ { in_format = 1 }
/\.$/ { in_format = 0 }
{ line[NR] = $0 }

function max(a, b) {
	return a > b ? a : b
}

# Notes a cell of column `c`: the column's longest cell, and its least width, at which cells of over 20 characters wrap.
# A quoted message stays on one line, so that a search finds it.
function measure(cell, c, longest, least,    word, w, quoted) {
	quoted = cell ~ /^(\\&)?("|\\\(dq)/
	gsub(/\\f(\(..|.)|\\&/, "", cell)
	gsub(/\\(\(..|.)/, "x", cell)
	longest[c] = max(longest[c], length(cell))
	least[c] = max(least[c], quoted || length(cell) < 20 ? length(cell) : 20)
	for (w = split(cell, word); w > 0; w--)
		least[c] = max(least[c], length(word[w]))
}

# Prints the start of the table at line `start`, with a width for each column, and returns the line before the cells.
# The widest column, and any other with sentences, share what the other columns leave.
function table_start(start,    align, columns, longest, least, widest, c, i, size, head, body) {
	columns = split(line[start + 3], align)
	widest = c = 1
	for (i = start + 4; line[i] != ".TE"; i++) {
		if (line[i] ~ /^T[}]/)
			c = c % columns + 1
		else if (line[i] != "T{")
			measure(line[i], c, longest, least)
		if (longest[c] > longest[widest])
			widest = c
	}
	for (c = 1; c <= columns; c++) {
		size = c == widest || longest[c] > 48 ? "x" : "w(" (least[c] + 0) "n)"
		size = substr(align[c], 1, 1) size (c == columns ? "" : columns > 8 ? 1 : 2) # the gap to the next column
		head = head size "b "
		body = body " " size
	}
	print ".TS\ntab(|) nokeep;\n" head "\n" substr(body, 2) "."
	return start + 3
}

END {
	for (n = 1; n <= NR; n++) {
		after_heading = line[n - 1] ~ /^\.S[HS] / || line[n - 2] ~ /^\.S[HS]$/
		if (line[n] ~ /^\.[LP]P$/ && after_heading)
			continue
		if (line[n] == ".if n \\" && line[n + 1] == ".sp -1" && after_heading) {
			n += 3 # lowdown 3 takes back the space before a list, but a heading leaves none
		} else if (line[n] == ".TS") {
			if (!after_heading && line[n - 1] !~ /^\.[LP]P$/)
				print ".PP"
			n = table_start(n)
			in_head = 1
		} else if (line[n] == "T}" && in_head) {
			print "T}\n_"
			in_head = 0
		} else if (line[n] ~ /^\.IP "\\\(bu"/ && line[n + 2] == ".br") {
			print ".TP 4\n" line[n + 1]
			n += 2
		} else if (line[n] == ".EX") {
			print ".RS 4\n.EX"
		} else if (line[n] == ".EE") {
			print ".EE\n.RE"
		} else {
			print line[n]
		}
	}
}
