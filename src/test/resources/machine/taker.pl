# A web server that takes what it is asked to take.
#   GET /memory   all there is of it
#   GET /child    the same in a child process, which the server survives
#   GET /page     a page, which gets the toolbar
#   GET /forks    processes without end: each starts one more and stays
#   GET /shell    runs the header X-Command in the home, and returns its output
#   GET /save     makes SIGTERM save ~/workspace after five seconds, like an editor
#   others        say "ok"
use strict;
use warnings;
use IO::Socket::UNIX;

$SIG{PIPE} = 'IGNORE';
my $listener = IO::Socket::UNIX->new(Local => $ARGV[0], Listen => 16) or die "can't listen: $!";
my @taken;
while (my $client = $listener->accept) {
    my $head = '';
    while ($head !~ /\r\n\r\n/) { sysread($client, $head, 65536, length $head) or last }
    if ($head =~ m{^GET /memory}) { push @taken, 'x' x 1_000_000 while 1 }
    if ($head =~ m{^GET /child}) { system $^X, '-e', 'push @all, "x" x 1_000_000 while 1' }
    if ($head =~ m{^GET /page}) {
        syswrite $client, "HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nConnection: close\r\n\r\n<!doctype html><head></head><body>ok</body>";
        close $client;
        next;
    }
    if ($head =~ m{^GET /shell.*\nX-Command: ([^\r]*)}si) {
        syswrite $client, "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n" . qx(cd; { $1; } 2>&1);
        close $client;
        next;
    }
    if ($head =~ m{^GET /save}) { $SIG{TERM} = sub { sleep 5; exec 'echo saved >"$HOME/workspace"' } }
    if ($head =~ m{^GET /forks}) { fork and sleep while 1 }
    syswrite $client, "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok";
    close $client;
}
