# shellcheck shell=bash
# For tests of the file metrics, and of the recipes in lokt-formats(5). Source lib.sh first.

# metric HOST PATTERN: the value of the series that matches, on the mount $T/HOST. The name lacks its prefix.
metric() {
	sed -nE "s/^lokt_$2(\{lokt_cluster=\"test\"\})? //p" "$T/$1/metrics"
}

# metric_is HOST PATTERN VALUE: its value matches this regular expression.
metric_is() {
	[[ $(metric "$1" "$2") =~ ^($3)$ ]]
}

# recipe TEXT: the block of code in lokt-formats(5) that has this text, for the mount $M and with /var below $T.
recipe() {
	"$MANUAL" block lokt-formats.5 "$1" | sed "s,/var/,$T/var/,g; s,/mnt/lokt,$M,g"
}
