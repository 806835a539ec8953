# Prints the files that an ended session has created or changed in its working copy (copy.pl):
# collect.pl TMPDIR MAX_FILES MAX_BYTES. WrittenFileStore reads the output. All numbers are big-endian:
#   number of written files (4 bytes); then for each of the MAX_FILES smallest ones:
#   length of the path (2), path, size (8), whether the content follows (1), content
# A negative MAX_BYTES asks for a quick listing without content.
use strict;

my $MAX_ENTRIES = 200_000;
my $MAX_LISTING_SECONDS = 10; # less than the timeout of WrittenFileCollector
my $BYPRODUCTS = qr/^(__pycache__|Rplots\d*\.pdf)\z/;

my ($tmp, $max_files, $bytes_left) = @ARGV;
chdir "$tmp/carrel-app/copy" or exit;
my %is_unchanged;
if (open(my $list, '<:raw', "$tmp/carrel-app/copied")) {
  read($list, my $text, 32 << 20);
  %is_unchanged = map { $_ => 1 } split /\0/, $text;
}

my ($entries, @directories, %sizes) = (0, '');
DIRECTORY: while (defined(my $prefix = shift @directories)) {
  opendir(my $directory, "./$prefix") or next;
  while ($entries++ < $MAX_ENTRIES && defined(my $name = readdir $directory)) {
    last DIRECTORY if $bytes_left < 0 && time - $^T > $MAX_LISTING_SECONDS;
    next if $name eq '.' || $name eq '..' || $name =~ $BYPRODUCTS;
    my ($size, $modified) = (lstat "$prefix$name")[7, 9];
    if (-d _) { push @directories, "$prefix$name/" }
    elsif (-f _ && !$is_unchanged{"$size $modified $prefix$name"}) { $sizes{"$prefix$name"} = $size }
  }
}

my @paths = sort { $sizes{$a} <=> $sizes{$b} || $a cmp $b } keys %sizes;
exit unless @paths;
binmode STDOUT;
print pack('N', scalar @paths);
for my $path (splice @paths, 0, $max_files) {
  my ($size, $file, $content) = $sizes{$path};
  my $is_kept = $size <= $bytes_left && open($file, '<:raw', $path) && read($file, $content, $size) == $size;
  $bytes_left -= $size if $is_kept;
  print pack('n/a* Q> C', $path, $size, $is_kept ? 1 : 0), $is_kept ? $content : '';
}
close STDOUT or die "$!\n";
