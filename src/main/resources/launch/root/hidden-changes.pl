# Finds the changed files that rsync would skip, because the replica has them with the same size and time (ADR 153):
#   hidden-changes.pl REPLICA BASIS
# Each record of the input is "SIZE MTIME PATH" and ends with a NUL. BASIS is an empty directory. The replica is only
# read. The exit status is 0 if there is no such file, or one of the two constants below.
use strict;
use warnings;

# The files are a large part of the replica, so comparing all files is cheaper than sending these again.
my $COMPARE_ALL = 200;
# BASIS has hard links to all other files of the replica.
my $USE_BASIS = 201;
my $MAX_RESENT_SHARE = 0.1;

my ($replica, $basis) = @ARGV;
my (%is_hidden, $hidden_bytes);
binmode STDIN;
local $/ = "\0";
while (my $record = readline *STDIN) {
  my ($size, $time, $path) = $record =~ m{\A(\d+) (-?\d+) \./(.+)\0\z}s or next;
  my @stat = lstat "$replica/$path" or next;
  next unless -f _ && $size > 0 && $stat[7] == $size && $stat[9] == $time && is_inside($replica, $path);
  $hidden_bytes += $size unless $is_hidden{$path}++;
}
exit 0 unless %is_hidden;

open(my $du, '-|', qw(timeout 20 du --summarize --apparent-size --block-size=1), $replica) or die "du: $!\n";
my ($total_bytes) = (<$du> // q{}) =~ /\A(\d+)/;
close $du;
exit $COMPARE_ALL if $total_bytes && $hidden_bytes > $MAX_RESENT_SHARE * $total_bytes;

# cp exits with 1 if it could not link some files. rsync then sends those again too.
system(qw(timeout 35 cp --archive --link), "$replica/.", $basis);
die "could not link the files of the replica\n" unless $? == 0 || $? == 1 << 8;
for my $path (keys %is_hidden) {
  next unless is_inside($basis, $path) && lstat "$basis/$path";
  chmod 0700, "$basis/$path" =~ s{/[^/]*\z}{}r;
  unlink "$basis/$path" or die "could not unlink $path: $!\n";
}
exit $USE_BASIS;

# A folder of the home may be a symbolic link in the replica, and may point to the user's real files.
sub is_inside {
  my ($directory, $path) = @_;
  my @names = split m{/}, $path;
  return 0 if grep { $_ eq '..' } @names;
  pop @names;
  for my $name (@names) {
    $directory .= "/$name";
    return 0 unless lstat($directory) && -d _;
  }
  return 1;
}
