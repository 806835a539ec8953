# Runs a command in a private, writable copy of the working directory (docs/adr/0062): copy.pl MODE COMMAND...
# With the mode `keep-writable`, whatever the session can already write to is used in place. The mode `fetched` is
# the same, except that the app has no files in its parent directory. The mode `copy-all` uses nothing in place.
# Uses only modules of Debian's perl-base.
use strict;
use POSIX ();

my $MAX_FILE_BYTES = 64 << 20;
my $MAX_BYTES = 128 << 20;
my $MAX_ENTRIES = 5000;
my $LIBRARIES = qr/^(\.git|\.venv|venv|renv|packrat|node_modules)\z/;
# Where ContentStore unpacks an app of a revision. Such an app has no files in its parent directory.
my $REVISION_APP = qr{/trees/[0-9a-f]{64}\z};

my ($mode, @command) = @ARGV;
my $original = readlink('/proc/self/cwd');
my $base = "$ENV{TMPDIR}/carrel-app";
my $copy = "$base/root$original";
my ($bytes, $entries, @too_large, @copied) = (0, 0);

# Perl's -r and -w ignore ACLs.
sub is_readable { POSIX::access($_[0], POSIX::R_OK) }

sub is_writable { POSIX::access($_[0], POSIX::W_OK) }

sub stays_in_place { $mode ne 'copy-all' && is_writable($_[0]) }

# Links cannot replace a parent in which the app may create files, or whose entries are unknown. A sticky parent such as
# /tmp is writable for everybody, not for the sake of this app.
sub needs_real_parent {
  return $mode eq 'keep-writable' && $original !~ $REVISION_APP
    && (!is_readable('..') || is_writable('..') && !-k '..');
}

sub names_in {
  opendir(my $directory, $_[0]) or return;
  my @names;
  while (@names <= $MAX_ENTRIES && defined(my $name = readdir $directory)) {
    push @names, $name unless $name eq '.' || $name eq '..';
  }
  return sort @names;
}

sub make_directory { mkdir($_[0]) or die "$!\n" }

sub make_link { symlink($_[0], $_[1]) or die "$!\n" }

# Paths such as ../shared/data.csv must keep working. Nothing written to the parents would be reported, so they are
# read-only.
sub link_parents {
  make_directory($_) for $base, "$base/root";
  my $parent = '';
  for my $step (grep { length } split m{/}, $original) {
    make_link("$parent/$_", "$base/root$parent/$_") for grep { $_ ne $step } names_in("$parent/");
    make_directory("$base/root$parent/$step");
    chmod 0500, "$base/root$parent";
    $parent .= "/$step";
  }
}

sub copy_file {
  my ($path) = @_;
  open(my $from, '<:raw', $path) or die "$path: $!\n";
  open(my $to, '>:raw', "$copy/$path") or die "$!\n";
  my ($permissions, $modified) = (stat $from)[2, 9];
  while (read($from, my $block, 1 << 20) // die "$path: $!\n") { print {$to} $block or die "$!\n" }
  close $to or die "$!\n";
  # collect.pl compares whole seconds, so every write must get a later time than this one.
  $modified = time - 2 if $modified > time - 2;
  chmod $permissions & 0777 | 0600, "$copy/$path";
  utime $modified, $modified, "$copy/$path";
  my $size = (stat "$copy/$path")[7];
  $bytes += $size;
  push @copied, "$size $modified $path\0";
}

# @return the paths of a directory's entries, which are still to be copied
sub copy_entry {
  my ($path) = @_;
  if (-l $path) {
    make_link(readlink($path), "$copy/$path");
    return;
  }
  my $is_wanted = is_readable($path) && !stays_in_place($path) && $path !~ $LIBRARIES;
  if ($is_wanted && -d $path) {
    my @names = names_in($path);
    if ($entries + @names <= $MAX_ENTRIES) {
      $entries += @names;
      make_directory("$copy/$path");
      return map { "$path/$_" } @names;
    }
    push @too_large, $path;
  } elsif ($is_wanted && -f $path) {
    my $size = -s $path;
    if ($size <= $MAX_FILE_BYTES && $bytes + $size <= $MAX_BYTES) {
      copy_file($path);
      return;
    }
    push @too_large, $path;
  }
  make_link("$original/$path", "$copy/$path");
  return;
}

sub enter_copy {
  is_readable('.') or die "the directory is not readable\n";
  die "its parent directory is writable or cannot be listed\n" if needs_real_parent();
  my @queue = names_in('.');
  ($entries = @queue) <= $MAX_ENTRIES or die "the directory has more than $MAX_ENTRIES entries\n";
  link_parents();
  push @queue, copy_entry(shift @queue) while @queue;
  open(my $list, '>:raw', "$base/copied") or die "$!\n";
  print {$list} @copied and close $list or die "$!\n";
  make_link($copy, "$base/copy");
  chdir $copy or die "$!\n";
  $ENV{$_} = readlink('/proc/self/cwd') for 'PWD', 'CARREL_WORKING_COPY', grep { $ENV{$_} } 'CARREL_APP';
  warn 'carrel: these files are too large for the working copy, so they are read-only: ',
    join(', ', splice(@too_large, 0, 10)), (@too_large ? ', and more' : ''), "\n" if @too_large;
  return 1;
}

unless (stays_in_place('.') || eval { enter_copy() }) {
  warn "carrel: the app's directory is read-only, because it could not be copied for this session: $@";
  system 'sh', '-c', '{ chmod -R u+w "$0"; rm -rf "$0"; } 2>/dev/null', $base;
}
exec { $command[0] } @command;
warn "the program $command[0] was not found or is not executable\n";
exit 127;
