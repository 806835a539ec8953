# Gives snapshots their own copies of the files that they share with a home, for about a second (ADR 18):
#   unshare.pl WORK REPLICA SNAPSHOT SINCE [SNAPSHOT SINCE]...
# The snapshots are listed newest first. Each has shared its files since the time SINCE. REPLICA may not exist, and is
# only read. The directory WORK keeps the position for the next run, and gets a file `lost-NAME` for each snapshot
# that loses a file. The exit status is 0 if the work is done, or $MORE_WORK. Only modules of perl-base are used.
#
# All snapshots are walked together, so that one path shows whether a file has other links. A file that has several
# names in a snapshot therefore gets one copy for each name.
use strict;
use warnings;
use Errno;
use Fcntl qw(:DEFAULT :mode O_NOFOLLOW SEEK_SET);
use POSIX ();

my $MORE_WORK = 200;
my ($MAX_LINKS, $MAX_BYTES, $CHUNK_BYTES) = (10_000, 64 << 20, 64 << 10);
# The first pass copies only small and recent files, because the user is likely to write to those next.
my ($SMALL_BYTES, $RECENT_SECONDS) = (1 << 20, 14 * 86_400);
my ($SEEK_DATA, $FICLONE) = (3, 0x40049409);
my $deadline = (POSIX::times())[0] + POSIX::sysconf(POSIX::_SC_CLK_TCK());

my ($work, $replica, @pairs) = @ARGV;
my (@snapshots, @copies, %changed_folders);
push @snapshots, { root => shift @pairs, since => shift @pairs } while @pairs;
my ($links, $bytes, $steps) = (0, 0, 0);
my ($pass, $position) = read_position();
# A large file takes several runs. In between, its copy is named after the original and the offset that is on disk.
my @earlier_partials = grep { /\Apartial / } names_in($work);
my %partial;

umask oct '077';
unlink map { "$work/$_" } grep { /\A(?:copy|link)/ } names_in($work);
my $is_done = eval { run() };
my $failure = $@;
restore_folders();
unlink map { "$work/$_" } @earlier_partials, grep { /\Acopy/ } names_in($work);
die $failure if !defined $is_done;
write_position();
exit($is_done ? 0 : $MORE_WORK);

sub run {
  my (undef, @resume) = split m{/}, $position;
  while ($pass <= 2 && walk(q{}, \@snapshots, -d $replica ? 1 : 0, @resume)) {
    ($pass, $position, @resume) = ($pass + 1, q{});
    # The next pass must see the new copies.
    last if @copies;
  }
  # Without this flush, a power cut could leave a snapshot with files that have no content.
  if ($bytes || @copies) { system('sync', '-f', $work) == 0 or die "could not flush $work\n" }
  rename $partial{file}, "$work/$partial{name}" or die "could not rename a copy: $!\n" if %partial;
  for my $copy (@copies) {
    for my $snapshot (@{ $copy->{snapshots} }) {
      my $target = open_folder_of($snapshot, $copy->{path});
      link $copy->{file}, "$work/link" and rename "$work/link", $target or die "could not replace $target: $!\n";
    }
  }
  return $pass > 2 ? 1 : 0;
}

sub read_position {
  open my $file, '<', "$work/position" or return (1, q{});
  my $text = do { local $/ = undef; readline $file } // q{};
  close $file;
  my @fields = $text =~ /\A([123]),(.*)\0\z/s;
  return @fields ? @fields : (1, q{});
}

sub write_position {
  open my $file, '>', "$work/position.new" or die "could not write to $work: $!\n";
  print {$file} "$pass,$position\0";
  close $file and rename "$work/position.new", "$work/position" or die "could not write to $work: $!\n";
  return;
}

sub is_run_over { return $links >= $MAX_LINKS || $bytes >= $MAX_BYTES || (POSIX::times())[0] >= $deadline }

sub names_in {
  my ($folder) = @_;
  opendir my $entries, $folder or return;
  return grep { $_ ne q{.} && $_ ne q{..} } readdir $entries;
}

# Visits a folder in the snapshots that have it, from the path @resume on. Returns false if the run ends before that
# is done.
sub walk {
  my ($folder, $holders, $is_in_replica, @resume) = @_;
  my ($first, @below) = @resume;
  return 1 if $pass == 1 && $holders->[0] != $snapshots[0];
  my %names;
  for my $snapshot ($pass == 1 ? $holders->[0] : @{$holders}) {
    $names{$_} = 1 for names_in("$snapshot->{root}$folder");
  }
  for my $name (sort grep { !defined $first || $_ ge $first } keys %names) {
    my $path = "$folder/$name";
    my @rest = defined $first && $name eq $first ? @below : ();
    if (!@rest) {
      $position = $path;
      return 0 if $steps++ && is_run_over();
    }
    next if $pass == 1 && !is_urgent($holders->[0], $path);
    my (@folders, %files);
    for my $snapshot (@{$holders}) {
      my @stat = lstat "$snapshot->{root}$path" or next;
      push @folders, $snapshot if -d _;
      next if !-f _;
      push @{ ($files{ $stat[1] } //= { stat => \@stat })->{snapshots} }, $snapshot;
    }
    my @in_replica = $is_in_replica ? lstat "$replica$path" : ();
    for my $inode (@rest ? () : sort keys %files) {
      my $links_in_replica = @in_replica && $in_replica[1] == $inode ? 1 : 0;
      visit_file($path, $files{$inode}{stat}, $links_in_replica, @{ $files{$inode}{snapshots} }) or return 0;
    }
    next if !@folders;
    no warnings 'recursion';    ## no critic (ProhibitNoWarnings)
    walk($path, \@folders, @in_replica && S_ISDIR($in_replica[2]) ? 1 : 0, @rest) or return 0;
  }
  return 1;
}

sub is_urgent {
  my ($snapshot, $path) = @_;
  my @stat = lstat "$snapshot->{root}$path" or return 0;
  return -d _ || $stat[7] <= $SMALL_BYTES && $stat[9] >= $snapshot->{since} - $RECENT_SECONDS;
}

# Returns false if the run ends before the file is copied.
sub visit_file {
  my ($path, $stat, $links_in_replica, @holders) = @_;
  my @intact;
  # A written file is wrong even if the home has deleted it since. Its change time tells it from a file that is
  # dated in the future.
  for my $snapshot (@holders) {
    if ($stat->[9] >= $snapshot->{since} && $stat->[9] <= $stat->[10]) { remove($snapshot, $path) }
    else { push @intact, $snapshot }
  }
  return 1 if !@intact || $stat->[3] <= @holders + $links_in_replica;

  my $original = "$intact[0]{root}$path";
  my $copy = "$work/copy" . @copies;
  my $outcome = copy_file($original, $stat, $copy);
  return 0 if $outcome eq 'partial';
  if ($outcome eq 'lost') { remove($_, $path) for @intact }
  else {
    push @copies, { file => $copy, path => $path, snapshots => \@intact };
    $links += @intact;
  }
  return 1;
}

sub identity_of { my @stat = @_; return "@stat[1, 7, 9]" }

# Returns 'copied', 'partial', or 'lost' if the user has just written to the file or made it unreadable.
sub copy_file {
  my ($original, $stat, $copy) = @_;
  sysopen my $from, $original, O_RDONLY | O_NOFOLLOW | O_NONBLOCK
    or return $!{EACCES} ? 'lost' : die "could not read $original: $!\n";
  my $identity = identity_of(@{$stat});
  my ($start) = map { /\Apartial \Q$identity\E (\d+)\z/ } @earlier_partials;
  $start = 0 if !($start && rename "$work/partial $identity $start", $copy);
  sysopen my $to, $copy, O_WRONLY | O_CREAT or die "could not create $copy: $!\n";
  my $is_cloned = !$start && ioctl $to, $FICLONE, 0 + fileno $from;
  my $end = $is_cloned ? $stat->[7] : copy_data($from, $to, $start, $stat->[7]);
  if (identity_of(stat $from) ne $identity) {
    unlink $copy;
    return 'lost';
  }
  if ($end < $stat->[7]) {
    %partial = (file => $copy, name => "partial $identity $end");
    return 'partial';
  }
  chown -1, $stat->[5], $to;
  truncate $to, $stat->[7] and chmod S_IMODE($stat->[2]), $to and utime $stat->[8], $stat->[9], $to and close $to
    or die "could not write $copy: $!\n";
  return 'copied';
}

# Copies until the file or the run ends, and returns the offset that it has reached. Holes and zeros take no space.
sub copy_data {
  my ($from, $to, $at, $size) = @_;
  while ($at < $size) {
    $at = 0 + (sysseek($from, $at, $SEEK_DATA) || return $!{ENXIO} ? $size : die "could not seek in a file: $!\n");
    my $length = sysread($from, my $data, $CHUNK_BYTES) // die "could not read a file: $!\n";
    return $size if !$length;
    if ($data =~ /[^\0]/) {
      sysseek $to, $at, SEEK_SET or die "could not seek in a copy: $!\n";
      substr $data, 0, syswrite($to, $data) || die("could not write a copy: $!\n"), q{} while length $data;
    }
    $at += $length;
    $bytes += $length;
    last if is_run_over();
  }
  return $at;
}

sub remove {
  my ($snapshot, $path) = @_;
  my $mark = "$work/lost-" . $snapshot->{root} =~ s{.*/}{}sr;
  sysopen my $file, $mark, O_WRONLY | O_CREAT or die "could not create $mark: $!\n";
  close $file;
  my $target = open_folder_of($snapshot, $path);
  unlink $target or die "could not remove $target: $!\n";
  return;
}

# Makes the folder of a file writable until restore_folders is called, and returns the file's full path.
sub open_folder_of {
  my ($snapshot, $path) = @_;
  my $target = "$snapshot->{root}$path";
  my $folder = $target =~ s{/[^/]*\z}{}r;
  return $target if $changed_folders{$folder};
  my @stat = lstat $folder or die "could not read $folder: $!\n";
  $changed_folders{$folder} = \@stat;
  chmod S_IMODE($stat[2]) | S_IWUSR, $folder if !($stat[2] & S_IWUSR);
  return $target;
}

sub restore_folders {
  while (my ($folder, $stat) = each %changed_folders) {
    chmod S_IMODE($stat->[2]), $folder if !($stat->[2] & S_IWUSR);
    utime $stat->[8], $stat->[9], $folder;
  }
  return;
}
