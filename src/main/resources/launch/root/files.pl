# Performs one file operation with the user's own uid: files.pl ACCESS TIME DIRECTORY [TIME DIRECTORY]...
# The class Frame describes standard input and output. Only modules of perl-base are used.
#
# Every path is resolved one name at a time, by opening a folder with O_NOFOLLOW and making it the working directory.
# A link is therefore never followed, even if a session swaps it in meanwhile.
use strict;
use Errno;
use Fcntl qw(:DEFAULT :mode O_NOFOLLOW O_DIRECTORY SEEK_CUR SEEK_SET);
use IO::Handle;
use POSIX ();

my ($CHUNK_BYTES, $SYNC_BYTES, $MAX_PATH_BYTES, $MAX_LARGEST) = (64 << 10, 64 << 20, 4095, 20);
my ($MAX_CHANGED_FOLDERS, $MAX_KEPT_NAMES, $MAX_BROWSED_NAMES) = (100, 10, 200_000);
my ($O_PATH, $O_TMPFILE) = (0x200000, 0x400000 | O_DIRECTORY);
my ($AT_FDCWD, $AT_SYMLINK_FOLLOW, $RENAME_NOREPLACE) = (-100, 0x400, 1);

# Perl has no functions for linkat(2) and renameat2(2). Other architectures use the same fallbacks as NFS.
my %SYSCALLS = (x86_64 => [265, 316], aarch64 => [37, 276]);
my ($LINKAT, $RENAMEAT2) = length(pack 'p', undef) == 8 ? @{ $SYSCALLS{ (POSIX::uname())[4] } // [] } : ();

my %REASONS = (
  ENOENT => 'NOT_FOUND', EEXIST => 'EXISTS', EACCES => 'DENIED', EPERM => 'DENIED', EROFS => 'DENIED',
  ELOOP => 'WRONG_TYPE', ENOTDIR => 'WRONG_TYPE', EISDIR => 'WRONG_TYPE', EINVAL => 'WRONG_TYPE',
  EXDEV => 'WRONG_TYPE', ENOSPC => 'DISK_FULL', EDQUOT => 'OVER_QUOTA', ENOTEMPTY => 'IN_USE', EBUSY => 'IN_USE',
);

my ($access, %roots) = @ARGV;
my $replica;
my ($replica_directory) = map { m{\A(.*)/(?:files|complete|(?:snapshots|former)/[^/]+)\z}s } values %roots;
hold_replica() if $access =~ /\A(?:REPLICA|SNAPSHOT|VERSIONS)\z/;
my ($root) = values %roots;
my $is_group_folder = $ENV{GROUP_FOLDER};
my ($last_progress, $remaining_bytes, $temporary_name, $temporary_folder) = (time);

# ---- frames

sub fail { die(($_[0] // (map { $REASONS{$_} } grep { $!{$_} } keys %REASONS)[0] // 'UNAVAILABLE') . "\n") }

sub send_frame {
  my ($type, @fields) = @_;
  print pack('a N/a*', $type, join "\0", @fields) or fail();
  STDOUT->flush if $type !~ /[ED]/;
}

sub receive_frame {
  read(STDIN, my $header, 5) == 5 or fail('UNAVAILABLE');
  my ($type, $length) = unpack 'a N', $header;
  $length <= $CHUNK_BYTES && read(STDIN, my $payload, $length) == $length or fail('UNAVAILABLE');
  fail($payload) if $type eq 'X'; # The node has refused the rest of the content.
  return ($type, $payload);
}

sub receive_request {
  exit if eof STDIN; # The caller has finished, and would not read another frame.
  return split /\0/, (receive_frame())[1], -1;
}

# Lets the caller distinguish a long operation from a hung disk.
sub progress {
  return if abs(time - $last_progress) < 5;
  $last_progress = time;
  send_frame('P');
}

sub send_entry {
  my ($path, $stat, $bytes, @more) = @_;
  my $mode = $stat->[2];
  my $type = S_ISREG($mode) ? 'FILE' : S_ISDIR($mode) ? 'FOLDER' : S_ISLNK($mode) ? 'LINK' : 'OTHER';
  $bytes //= S_ISREG($mode) ? $stat->[7] : 0;
  send_frame('E', $type, $bytes, $stat->[9], $mode & S_IXUSR ? 1 : 0, $path, @more);
}

# ---- folders

sub path_of { return '/proc/self/fd/' . fileno $_[0] }

sub open_folder {
  sysopen(my $folder, $_[0], $O_PATH | O_DIRECTORY | O_NOFOLLOW) or return;
  return $folder;
}

sub enter {
  my $folder = open_folder($_[0]) or return;
  return chdir $folder;
}

# An update can rename the replica to a snapshot at any time (ReplicaDirectory), so the worker keeps it open.
sub hold_replica {
  for my $time (keys %roots) {
    my ($parent) = $roots{$time} =~ m{\A(.*)/(?:files|complete)\z}s or next;
    # Between the two renames of an update, the replica has the name `complete`.
    $replica ||= open_folder("$parent/$_") for qw(files complete files);
    # If this link leads nowhere yet, the replica of that time had not been renamed when it was opened.
    my $former = "$parent/former/$time";
    if ($access ne 'REPLICA' && -d $former) { $roots{$time} = $former }
    elsif ($replica) { $roots{$time} = path_of($replica) }
  }
}

# A new name survives a power cut only after its folder has been flushed.
my %changed_folders;

sub flush_changed_folders {
  for my $folder (values %changed_folders) {
    $folder->sync or $!{EINVAL} or fail(); # Some network file systems cannot flush a folder.
    progress();
  }
  %changed_folders = ();
}

sub mark_folder_changed {
  flush_changed_folders() if keys %changed_folders >= $MAX_CHANGED_FOLDERS;
  if (sysopen(my $folder, '.', O_RDONLY)) { $changed_folders{ join ' ', (stat $folder)[0, 1] } = $folder }
}

sub create_and_enter {
  for my $name (@_) {
    next if enter($name);
    $!{ENOENT} && (mkdir $name or $!{EEXIST}) or fail();
    mark_folder_changed();
    enter($name) or fail();
  }
}

# Returns to the root directory, and splits a path into its names.
sub start_path {
  my @names = split m{/}, $_[0], -1;
  fail('DENIED') if grep { /\A\.{0,2}\z/ } @names;
  chdir $root or fail();
  return @names;
}

# Enters the parent of a path, and returns the last name.
sub enter_parent {
  my @names = start_path($_[0]);
  my $name = pop @names // '.';
  enter($_) or fail() for @names;
  return $name;
}

# Calls $visit for each entry of the working directory. Returns false if the directory cannot be read.
sub each_entry {
  my ($visit) = @_;
  opendir(my $entries, '.') or return;
  while (defined(my $name = readdir $entries)) {
    progress();
    next if $name eq '.' || $name eq '..';
    my @stat = lstat $name or next;
    $visit->($name, \@stat);
  }
  return 1;
}

# Works like each_entry, but visits folders after closing the directory, so a deep tree needs no more descriptors.
sub each_entry_folders_last {
  my ($visit, @folders) = @_;
  each_entry(sub { S_ISDIR($_[1][2]) ? push @folders, $_[0] : $visit->(@_) }) or return;
  for my $name (@folders) {
    my @stat = lstat $name or next;
    $visit->($name, \@stat);
  }
  return 1;
}

# Visits the entries of a subfolder, to which the permission bits $needed are added meanwhile.
sub descend {
  my ($name, $needed, $visit) = @_;
  my $parent = join ':', (stat '.')[0, 1];
  my $folder = open_folder($name) or return;
  my $mode = S_IMODE((stat $folder)[2]);
  my $was_changed = ($mode & $needed) != $needed && chmod $mode | $needed, path_of($folder);
  chdir $folder or return;
  close $folder;
  my $was_read = each_entry_folders_last($visit);
  $folder = open_folder('.') if $was_changed;
  # If the folder was moved meanwhile, its new parent may be outside the tree.
  chdir '..' and $parent eq join ':', (stat '.')[0, 1] or fail('UNAVAILABLE');
  chmod $mode, path_of($folder) if $was_changed;
  progress();
  return $was_read;
}

# ---- reading

# Returns a link's target, or an empty list for any other entry.
sub link_target { return grep { defined } readlink $_[0] }

sub describe {
  my $name = enter_parent($_[0]);
  my @stat = lstat $name or fail();
  send_entry($_[1] // $_[0], \@stat, undef, link_target($name));
  return;
}

sub versions {
  my ($path) = @_;
  for my $time (keys %roots) {
    $root = $roots{$time};
    eval { describe($path, $time) }; # A snapshot may lack the path.
  }
  return;
}

# Sends the entries that a folder has in any root, in byte order, each with the time of the newest root that has it.
# The last field says whether any root has a folder of that name. Returns false if entries may be missing.
sub send_union {
  my ($path) = @_;
  my ($has_all, %found, %was_folder) = (1);
  for my $time (sort { $b <=> $a } keys %roots) {
    $root = $roots{$time};
    my $entries;
    if (!eval { enter(enter_parent($path)) && opendir($entries, '.') or fail() }) {
      $has_all = 0 if $@ !~ /\A(NOT_FOUND|WRONG_TYPE)$/;
      next;
    }
    my $has_no_subfolder = (stat '.')[3] == 2; # This saves a call of lstat for each file of each older version.
    while (defined(my $name = readdir $entries)) {
      progress();
      next if $name eq '.' || $name eq '..' || $was_folder{$name} || $found{$name} && $has_no_subfolder;
      return 0 if !$found{$name} && keys %found >= $MAX_BROWSED_NAMES;
      my @stat = lstat $name or next;
      $found{$name} //= "$time @stat";
      $was_folder{$name} = 1 if S_ISDIR($stat[2]);
    }
  }
  for my $name (sort keys %found) {
    my ($time, @stat) = split / /, $found{$name};
    send_entry($name, \@stat, undef, $time, $was_folder{$name} ? 1 : 0);
  }
  return $has_all;
}

# Responds to requests for folders until the input ends.
sub browse {
  send_frame('R');
  send_frame('R', send_union((receive_request())[0] // '')) while 1;
}

sub sort_key { return ($_[0] ? 'd' : 'f') . lc($_[1]) . "\0$_[1]" }

sub list {
  my ($path, $limit, $after_folder, $after_name) = @_;
  enter(enter_parent($path)) or fail();
  my ($after, $cutoff, @page) = (sort_key($after_folder, $after_name), 'z');
  my $trim = sub {
    @page = sort { $a->[0] cmp $b->[0] } @page;
    $cutoff = (splice @page, $limit)[0][0] if @page > $limit;
  };
  each_entry(sub {
    my $key = sort_key(S_ISDIR($_[1][2]), $_[0]);
    push @page, [$key, @_] if $key gt $after && $key lt $cutoff;
    $trim->() if @page > 2 * $limit;
  }) or fail();
  $trim->();
  send_entry(@$_[1, 2]) for @page;
  return;
}

# O_NONBLOCK matters if a FIFO has just replaced the file.
sub open_file {
  sysopen(my $file, $_[0], O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY) or return;
  return -f $file && $file;
}

# Returns false if the file cannot be opened.
sub send_file {
  my ($name, $path) = @_;
  my $file = open_file($name) or return;
  my @stat = stat $file;
  send_entry($path, \@stat);
  for (my $left = $stat[7]; $left > 0;) {
    $left -= sysread($file, my $bytes, $left < $CHUNK_BYTES ? $left : $CHUNK_BYTES) || fail('UNAVAILABLE');
    send_frame('D', $bytes);
  }
  return 1;
}

sub enter_parent_of_file {
  my $name = enter_parent($_[0]);
  lstat $name or fail();
  -f _ or fail('WRONG_TYPE');
  return $name;
}

sub read_file {
  my $name = enter_parent_of_file($_[0]);
  send_file($name, $name) or fail();
  return;
}

# Sends a file's size, and then the chunk at each requested offset until the input ends.
sub read_chunks {
  send_frame('R');
  my $file = open_file(enter_parent_of_file($_[0])) or fail();
  send_frame('R', (stat $file)[7]);
  while (my ($offset) = receive_request()) {
    sysseek($file, $offset, SEEK_SET) && defined sysread($file, my $bytes, $CHUNK_BYTES) or fail();
    send_frame('D', $bytes);
    STDOUT->flush;
  }
  return;
}

sub send_tree {
  my ($prefix, $name, $stat) = @_;
  my $path = $prefix . $name;
  if (S_ISREG($stat->[2])) {
    return if send_file($name, $path);
  } elsif (!S_ISDIR($stat->[2])) {
    return send_entry($path, $stat, undef, link_target($name));
  } elsif (length($path) + 256 <= $MAX_PATH_BYTES && POSIX::access($name, POSIX::R_OK | POSIX::X_OK)) {
    send_entry($path, $stat);
    return if descend($name, 0, sub { send_tree("$path/", @_) });
  }
  send_frame('E', 'UNREADABLE', 0, $stat->[9], 0, $path);
}

# ReplicaDirectory marks the versions that lack unreadable files.
sub is_incomplete_version {
  my $inode = (stat $root)[1];
  return $access eq 'SNAPSHOT' && defined $replica_directory && -e "$replica_directory/incomplete/$inode";
}

sub read_tree {
  enter(enter_parent($_[0])) && opendir(my $readable, '.') or fail();
  send_frame('R', is_incomplete_version() ? 'incomplete' : ());
  each_entry_folders_last(sub { send_tree('', @_) }) or fail();
  return;
}

my ($device, $is_complete, $workspace_bytes, %counted);

sub allocated_bytes {
  my ($name, $stat) = @_;
  my $bytes = 512 * $stat->[12];
  return $stat->[3] > 1 && $counted{ $stat->[1] }++ ? 0 : $bytes if !S_ISDIR($stat->[2]);
  return 0 if $stat->[0] != $device;
  my $earlier_workspace_bytes = $workspace_bytes;
  descend($name, S_IRUSR | S_IXUSR, sub { $bytes += allocated_bytes(@_) }) or $!{ENOENT} or $is_complete = 0;
  $workspace_bytes = $earlier_workspace_bytes + $bytes if $name eq 'suspended-session-data';
  return $bytes;
}

sub measure {
  # Users must not be able to hide files from their quota by removing their own permissions.
  chmod S_IMODE((stat $root)[2]) | S_IRUSR | S_IXUSR, $root if !(-r $root && -x _);
  enter(enter_parent($_[0])) or fail();
  ($device, $is_complete, $workspace_bytes) = ((stat '.')[0], 1, 0);
  my ($total, @largest) = (0);
  each_entry_folders_last(sub {
    $total += my $bytes = allocated_bytes(@_);
    return if @largest == $MAX_LARGEST && $bytes <= $largest[-1][2];
    @largest = sort { $b->[2] <=> $a->[2] } @largest, [@_, $bytes];
    pop @largest if @largest > $MAX_LARGEST;
  }) or fail();
  send_entry(@$_) for @largest;
  return ($total, $is_complete, $workspace_bytes);
}

# ---- changing

sub rename_without_replacing {
  my ($from, $to) = @_;
  if ($RENAMEAT2) {
    return 1 if syscall($RENAMEAT2, $AT_FDCWD, "$from", $AT_FDCWD, "$to", $RENAME_NOREPLACE) == 0;
    return if !$!{EINVAL} && !$!{ENOSYS};
  }
  return unlink $from if link $from, $to;
  return rename $from, $to if !lstat $to;
  $! = Errno::EEXIST;
  return;
}

sub choose_temporary_name {
  $temporary_folder = open_folder('.') or fail();
  return $temporary_name = sprintf '%s/.carrel-upload-%d-%08x', path_of($temporary_folder), $$, rand 2**32;
}

sub discard_temporary {
  unlink $temporary_name if defined $temporary_name;
  undef $temporary_name;
}

# Receives a file. Where possible, the file has no name yet, so that even a crash leaves nothing behind.
sub receive_file {
  my ($mode) = @_;
  my ($file, $size, $synced) = (undef, 0, 0);
  $LINKAT && sysopen($file, '.', $O_TMPFILE | O_WRONLY)
    or sysopen($file, choose_temporary_name(), O_WRONLY | O_CREAT | O_EXCL)
    or fail();
  while (my ($type, $bytes) = receive_frame()) {
    last if $type eq 'Z';
    fail('OVER_QUOTA') if ($remaining_bytes -= length $bytes) < 0;
    $size += length $bytes;
    if ($access eq 'RESTORE' && $bytes !~ /[^\0]/) { # A sparse file must not fill the disk when it is restored.
      sysseek($file, length $bytes, SEEK_CUR) or fail();
      next;
    }
    substr($bytes, 0, syswrite($file, $bytes) || fail(), '') while length $bytes;
    # A single flush at the end of a large file would look like a hung disk.
    $file->sync and $synced = $size or fail() if $size - $synced > $SYNC_BYTES;
  }
  chmod $mode, $file;
  truncate($file, $size) && $file->sync or fail();
  return $file;
}

sub name_file {
  my ($file, $name) = @_;
  return rename_without_replacing($temporary_name, $name) if defined $temporary_name && $name ne $temporary_name;
  return syscall($LINKAT, $AT_FDCWD, path_of($file), $AT_FDCWD, "$name", $AT_SYMLINK_FOLLOW) == 0;
}

sub new_file_mode { return ($_[0] ? 0777 : 0666) & ~umask }

# The new file gets the mode of the file that it replaces, or of the file $model in the same folder.
sub write_file {
  (my $path, $remaining_bytes, my $may_replace, my $is_executable, my $model) = @_;
  my @missing = start_path($path);
  my $name = pop @missing // fail('WRONG_TYPE');
  shift @missing while @missing && enter($missing[0]);
  fail() if @missing && !$!{ENOENT};
  my @old = @missing ? () : lstat $name;
  fail('EXISTS') if @old && !$may_replace;
  fail('WRONG_TYPE') if @old && !S_ISREG($old[2]);
  fail('DENIED') if @old && $is_group_folder && !POSIX::access($name, POSIX::W_OK);
  @old = lstat $model if length $model && !@missing && lstat $model && -f _;
  fail('OVER_QUOTA') if $remaining_bytes <= 0;
  send_frame('R');
  my $file = receive_file(@old ? $old[2] & 0777 : new_file_mode($is_executable));
  create_and_enter(@missing);
  if ($may_replace) {
    defined $temporary_name or name_file($file, choose_temporary_name()) or fail();
    rename $temporary_name, $name or fail();
  } else {
    name_file($file, $name) or fail();
  }
  mark_folder_changed();
  return;
}

sub add_file {
  my ($name, $modified, $is_executable) = @_;
  my $file = receive_file(new_file_mode($is_executable));
  utime time, $modified, $file;
  my $was_added = name_file($file, $name) or $!{EEXIST} or fail();
  discard_temporary();
  return $was_added;
}

sub add_link {
  my ($name, $target) = @_;
  fail('OVER_QUOTA') if ($remaining_bytes -= length $target) < 0;
  my $was_added = symlink($target, $name) or $!{EEXIST} or fail();
  return $was_added;
}

# An entry is 'blocked' if an entry of another type has its name or the name of one of its folders. Otherwise the
# result is 'folder' for a folder, and a file or link is 'added' or 'exists' already.
sub add_entry {
  my ($folder, $type, undef, $modified, $is_executable, $path, $target) = @_;
  my @names = start_path($path);
  my $name = $type eq 'FOLDER' ? undef : pop @names;
  chdir $folder or fail();
  my $has_parent = eval { create_and_enter(@names); 1 };
  die $@ if !$has_parent && $@ ne "WRONG_TYPE\n";
  return $has_parent ? 'folder' : 'blocked' if !defined $name;
  my @old = $has_parent ? lstat $name : ();
  if (!$has_parent || @old) {
    if ($type eq 'FILE') { 1 until (receive_frame())[0] eq 'Z' }
    my $has_same_type = @old && ($type eq 'FILE' ? S_ISREG($old[2]) : S_ISLNK($old[2]));
    return $has_same_type ? 'exists' : 'blocked';
  }
  my $was_added = $type eq 'FILE' ? add_file($name, $modified, $is_executable) : add_link($name, $target);
  mark_folder_changed();
  return $was_added ? 'added' : 'exists';
}

# Carrel 0.17.0 neither sends $is_extended nor expects the frames with the blocked folders and files.
sub add_tree {
  my ($path, $allowed_bytes, $is_extended) = @_;
  fail('OVER_QUOTA') if ($remaining_bytes = $allowed_bytes) <= 0;
  create_and_enter(start_path($path));
  my $folder = open_folder('.') or fail();
  my ($added, @kept) = (0);
  my ($blocked_folders, $blocked_files) = ([0], [0]); # Each has a count, and then the first paths.
  send_frame('R', $is_extended ? 'extended' : ());
  while (my ($type, $entry) = receive_frame()) {
    last if $type eq 'Z';
    my @fields = split /\0/, $entry, -1;
    my $outcome = add_entry($folder, @fields);
    my $is_folder = $fields[0] eq 'FOLDER';
    if ($outcome eq 'added') { $added++ }
    elsif (!$is_folder && @kept < $MAX_KEPT_NAMES) { push @kept, $fields[4] }
    my $blocked = $is_folder ? $blocked_folders : $blocked_files;
    push @$blocked, $fields[4] if $outcome eq 'blocked' && ++$blocked->[0] <= $MAX_KEPT_NAMES;
    progress();
  }
  if ($is_extended) {
    send_frame('R', @$blocked_folders);
    send_frame('R', @$blocked_files);
  }
  return ($added, @kept);
}

sub create_folder {
  my @names = start_path($_[0]);
  my $name = pop @names // fail('EXISTS');
  create_and_enter(@names);
  mkdir $name or fail();
  mark_folder_changed();
  return;
}

sub rename_entry {
  my ($from, $to) = @_;
  fail('DENIED') if $from eq '' || $to eq '';
  my $name = enter_parent($from);
  my $folder = open_folder('.') or fail();
  rename_without_replacing(path_of($folder) . "/$name", enter_parent($to)) or fail();
  mark_folder_changed();
  return;
}

sub delete_tree {
  my ($name, $stat) = @_;
  return unlink($name) || $!{ENOENT} || fail() if !S_ISDIR($stat->[2]);
  fail('DENIED') if $stat->[0] != $device;
  descend($name, S_IRWXU, \&delete_tree);
  rmdir $name or $!{ENOENT} or fail();
}

sub delete_entry {
  fail('DENIED') if $_[0] eq '';
  my $name = enter_parent($_[0]);
  my @stat = lstat $name or fail();
  $device = (stat '.')[0];
  delete_tree($name, \@stat);
  # A completely empty home counts as lost, and its replica would bring the deleted files back (HomeCheck).
  opendir(my $home, $root) or return;
  readdir $home for 1 .. 2;
  mkdir "$root/.carrel" if !defined readdir $home;
  return;
}

# A file's other hard links may be in the home: uv, conda and git link packages and objects instead of copying them.
sub is_shareable {
  my ($mode, $links) = @_;
  return S_ISDIR($mode) || S_ISREG($mode) && $links == 1;
}

# Gives the user's own files and folders to the group. Returns false if the entry itself is not the user's.
sub share_tree {
  my ($name, $stat) = @_;
  # A folder comes last, so that other members cannot move anything into it meanwhile.
  descend($name, S_IRUSR | S_IXUSR, \&share_tree) if S_ISDIR($stat->[2]) && $stat->[0] == $device;
  sysopen(my $entry, $name, $O_PATH | O_NOFOLLOW) or return $!{ENOENT} || fail();
  my ($mode, $links, $owner) = (stat $entry)[2, 3, 4];
  return if $owner != $> || !is_shareable($mode, $links);
  # A file loses its setuid and setgid bits, which would now apply to other users and to the folder's group.
  my $shared = S_ISDIR($mode) ? S_IMODE($mode) | 02070 : ($mode & 0777) | ($mode & S_IXUSR ? 070 : 060);
  # The group changes first, because the previous group must not get the new permissions.
  chown(-1, (stat $root)[5], path_of($entry)) && chmod($shared, path_of($entry)) or fail();
  return 1;
}

sub share_entry {
  fail('DENIED') if !$is_group_folder || $_[0] eq '';
  my $name = enter_parent($_[0]);
  my @stat = lstat $name or fail();
  fail('WRONG_TYPE') if !is_shareable(@stat[2, 3]);
  fail('DENIED') if $stat[4] != $>;
  $device = (stat '.')[0];
  share_tree($name, \@stat) or fail('DENIED');
  return;
}

my %READING = (list => \&list, describe => \&describe, read => \&read_file, tree => \&read_tree);
my %WRITING = (write => \&write_file, add => \&add_tree);
my %OPERATIONS = (
  READ => { %READING, browse => \&browse, chunks => \&read_chunks },
  REPLICA => \%READING, SNAPSHOT => \%READING, RESTORE => \%WRITING,
  MEASURE => { measure => \&measure }, VERSIONS => { versions => \&versions, browse => \&browse },
  CHANGE => {
    %WRITING, folder => \&create_folder, rename => \&rename_entry, delete => \&delete_entry, share => \&share_entry,
  },
);

$0 = 'carrel-files';
umask($is_group_folder ? 007 : 077);
binmode $_ for \*STDIN, \*STDOUT;
$SIG{PIPE} = 'IGNORE';
my @result = eval {
  my ($operation, @arguments) = receive_request();
  my @fields = ($OPERATIONS{$access}{$operation} // fail('DENIED'))->(@arguments);
  flush_changed_folders();
  @fields;
};
chomp(my $failure = $@);
discard_temporary();
send_frame($failure ? ('X', $failure) : ('R', @result));
