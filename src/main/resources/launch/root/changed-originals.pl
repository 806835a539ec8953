# Prints the paths of an app's files that were changed, added or deleted after a session copied them (copy.pl):
# changed-originals.pl TMPDIR MAX_PATHS. Each path ends with a NUL. Whatever the session uses in place is left out.
use strict;

my $MAX_ENTRIES = 20_000;
my $IGNORED = qr{(^|/)(\.|__pycache__)|^carrel\.yaml\z};

my ($tmp, $max_paths) = @ARGV;
my $copy = readlink "$tmp/carrel-app/copy" or exit;
my ($original) = $copy =~ m{/carrel-app/root(/.*)}s or exit;
chdir $original or exit;
open(my $list, '<:raw', "$tmp/carrel-app/copied") or exit;
my $copied_at = (stat $list)[9];
read($list, my $text, 32 << 20);

my (%is_copied, @changed);
for (split /\0/, $text) {
  my ($copied_size, $copied_time, $path) = split / /, $_, 3;
  $is_copied{$path} = 1;
  if (my ($size, $modified, $touched) = (stat $path)[7, 9, 10]) {
    # copy.pl backdates recent files, so a different modification time alone is no change.
    push @changed, $path if $size != $copied_size || $modified != $copied_time && $touched > $copied_at;
  } elsif ($!{ENOENT}) {
    push @changed, $path;
  }
}

my ($entries, @directories) = (0, '');
while (defined(my $prefix = shift @directories)) {
  opendir(my $directory, "./$prefix") or next;
  while ($entries++ < $MAX_ENTRIES && defined(my $name = readdir $directory)) {
    my $path = "$prefix$name";
    next if $path =~ $IGNORED || $is_copied{$path};
    if (!lstat "$copy/$path") { push @changed, $path if (lstat $path)[10] >= $copied_at }
    elsif (-d _) { push @directories, "$path/" }
  }
}

@changed = sort grep { $_ !~ $IGNORED } @changed;
print map { "$_\0" } splice @changed, 0, $max_paths;
