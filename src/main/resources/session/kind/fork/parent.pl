# Starts the R process of a warm parent, responds on a socket once R is ready, and exits with R's status.
# Arguments: socket, command.
use strict; use Socket;
my ($path, @command) = @ARGV;
pipe(my $ready, my $say) or die "pipe: $!";
$ENV{CARREL_READY} = "/proc/$$/fd/" . fileno($say);
my $r = fork(); die "fork: $!" unless defined $r;
if (!$r) { exec {$command[0]} @command; exit 127 }
$SIG{INT} = $SIG{TERM} = sub { kill 'KILL', $r }; # The parent has no state to save.
sub over { waitpid($r, 0); exit($? & 127 ? 128 + ($? & 127) : $? >> 8) }
my $end = syscall(434, $r + 0, 0); # pidfd_open: becomes readable when the process exits
my $watched = ''; vec($watched, $end, 1) = 1 if $end >= 0;
sub await { my ($file) = @_;
  while (1) {
    my $either = $watched; vec($either, fileno($file), 1) = 1;
    next if select($either, undef, undef, $end >= 0 ? undef : 1) < 0;
    over() if $end >= 0 ? vec($either, $end, 1) : !-e "/proc/$r/exe";
    return if vec($either, fileno($file), 1);
  }
}
await($ready);
socket(my $listener, AF_UNIX, SOCK_STREAM, 0) or die "socket: $!"; unlink $path;
bind($listener, sockaddr_un($path)) or die "bind: $!"; listen($listener, 16) or die "listen: $!";
while (1) { await($listener); accept(my $asker, $listener) or next; syswrite($asker, "carrel-fork/1\n"); close $asker }
