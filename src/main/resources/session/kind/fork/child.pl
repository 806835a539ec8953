# Asks a warm parent to fork this session's R process, copies its output to the session's log, and exits with its
# status. If the fork fails, this script runs the normal command. Arguments: the parent's FIFO, the normal command.
use strict; use Fcntl;
my ($requests, @ordinary) = @ARGV;
my $patience = 10;
pipe(my $output, my $its_output) or die "pipe: $!"; pipe(my $said, my $say) or die "pipe: $!";
fcntl($output, F_SETFL, O_NONBLOCK);
sub carry { while (sysread($output, my $data, 65536)) { syswrite(STDOUT, $data) } }
sub ordinary { carry(); print STDERR "carrel: this session was not forked because $_[0]; starting a new R process instead\n";
  exec {$ordinary[0]} @ordinary; exit 127 }
sysopen(my $parent, $requests, O_WRONLY | O_NONBLOCK) or ordinary("the parent process is no longer running");
syswrite($parent, join(' ', $$, fileno($its_output), fileno($say)) . "\n") or ordinary("the parent process is not accepting requests");
close $parent;
my $wait = ''; vec($wait, fileno($said), 1) = 1;
select($wait, undef, undef, $patience) > 0 or ordinary("the parent process did not respond within $patience s");
sysread($said, my $answer, 100);
my ($pid) = $answer =~ /^pid (\d+)/ or ordinary("the parent process could not fork");
$SIG{INT} = $SIG{TERM} = $SIG{HUP} = $SIG{QUIT} = 'IGNORE'; # These signals are meant for R, which also receives them.
my $status = 137; # R was killed before it reported a status.
my $end = syscall(434, $pid + 0, 0); # pidfd_open: becomes readable when the process exits
my $gone = $end < 0 && !-e "/proc/$pid";
fcntl($said, F_SETFL, O_NONBLOCK);
until ($gone) {
  my $any = ''; vec($any, fileno($output), 1) = 1; vec($any, $end, 1) = 1 if $end >= 0;
  select($any, undef, undef, $end >= 0 ? undef : 1);
  $gone = $end >= 0 ? vec($any, $end, 1) : !-e "/proc/$pid";
  carry();
}
carry();
sysread($said, my $last, 4096);
$status = $1 if $last =~ /status (\d+)/;
exit $status;
