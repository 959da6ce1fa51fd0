#!/usr/bin/perl
# Many readers and one writer of a file that is rewritten in place. Readers always see a whole file.
# The writer waits for the current readers, and later readers wait for the writer.
#
#	readers.pl table.csv                      prints it
#	make-table | readers.pl table.csv -       rewrites it
use strict;
use warnings;
use Cwd 'abs_path';
use Digest::SHA 'sha256_hex';

my ($file, $write) = @ARGV;
my $path = abs_path($file) // die "$file: $!\n"; # one file has many spellings
my $lock = ($ENV{LOKT_MOUNT} // '/mnt/lokt') . '/locks/file-' . substr(sha256_hex($path), 0, 16);

if ($write) {
	my @lines = <STDIN>; # before the lock, so that a slow source blocks nobody
	open my $hold, '<', $lock or die "$lock: $!\n";
	open my $out, '>', $file or die "$file: $!\n";
	print $out @lines;
	close $out or die "$file: $!\n"; # before the lock is released
} else {
	open my $hold, '<', "$lock\@shared" or die "$lock: $!\n";
	open my $in, '<', $file or die "$file: $!\n";
	print while <$in>;
}
