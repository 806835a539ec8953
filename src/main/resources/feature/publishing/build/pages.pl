# Serves the files of the working directory on a socket: perl pages.pl SOCKET
# It runs for documents in the apps directory, and during an upgrade from 0.10.0 (docs/adr/0110).
# CARREL_ENTRY is the start page. Directory listings, the manifest and hidden files are not served.
# If the directory CARREL_OUTPUT exists, it is served instead. It holds the output of a scheduled run.
# It forks for each connection and uses only modules of perl-base, so a session needs just a few megabytes.
use strict;
use warnings;
use IO::Socket::UNIX;

my $CONNECTIONS_MOST = 64;
my $HEAD_MOST = 128 << 10;
my $SILENCE_SECONDS = 120;
my $PIECE = 64 << 10;
my %TYPES = (
    (map { $_ => 'text/html; charset=utf-8' } qw(html htm)),
    (map { $_ => 'text/javascript; charset=utf-8' } qw(js mjs)),
    (map { $_ => 'text/plain; charset=utf-8' } qw(txt md r rmd qmd py)),
    (map { $_ => "text/$_; charset=utf-8" } qw(css csv)),
    (map { $_ => "image/$_" } qw(png gif jpeg webp avif)),
    (map { $_ => "font/$_" } qw(woff woff2 ttf otf)),
    (map { $_ => "video/$_" } qw(mp4 webm)),
    (map { $_ => "application/$_" } qw(json pdf xml wasm zip)),
    jpg => 'image/jpeg', svg => 'image/svg+xml', ico => 'image/x-icon', mp3 => 'audio/mpeg', wav => 'audio/wav',
);

sub head {
    my ($client, $status, $length, @fields) = @_;
    print $client join("\r\n", "HTTP/1.1 $status", "Content-Length: $length", 'Connection: close', @fields, '', '');
}

sub escaped { $_[0] =~ s{([^\w./~-])}{sprintf '%%%02X', ord $1}ager }

sub refuse {
    my ($client, $method, $status, @fields) = @_;
    head($client, $status, length "$status\n", 'Content-Type: text/plain', @fields);
    print $client "$status\n" if $method ne 'HEAD';
}

# RFC 9110, section 14: serve a single range or the whole file.
sub send_file {
    my ($client, $method, $name, $request) = @_;
    open my $file, '<:raw', $name or return refuse($client, $method, '404 Not Found');
    my $size = -s $file || 0;
    my $type = $TYPES{ lc($name =~ s/.*\.//sr) } // 'application/octet-stream';
    # Only a scheduled run changes a session's files, and the next session has another URL.
    my @cache = ('Cache-Control: private, max-age=3600');
    if ($ENV{CARREL_OUTPUT}) {
        my $tag = sprintf '"%x-%x-%x"', (stat $file)[1, 7, 10];
        @cache = ('Cache-Control: private, no-cache', "ETag: $tag");
        return head($client, '304 Not Modified', $size, @cache) if $request =~ /^If-None-Match:.*$tag/mi;
        # A resumed download must not join parts of two outputs.
        $request = '' if $request =~ /^If-Range:(?! *$tag)/mi;
    }
    my ($status, $from, $to, @range) = ('200 OK', 0, $size - 1);
    if ($request =~ /^Range: *bytes=(?|(\d{1,15})-(\d{0,15})|()-(\d{1,15}))\r$/mi) {
        if ($1 eq '') { $from = $size - $2 if $2 < $size }
        else { $from = $1; $to = $2 if $2 ne '' && $2 < $to }
        return refuse($client, $method, '416 Range Not Satisfiable', "Content-Range: bytes */$size") if $from > $to;
        ($status, @range) = ('206 Partial Content', "Content-Range: bytes $from-$to/$size");
    }
    my $left = $to - $from + 1;
    head($client, $status, $left, "Content-Type: $type", 'Accept-Ranges: bytes', @cache, @range);
    return if $method eq 'HEAD';
    seek $file, $from, 0;
    while ($left > 0 && read $file, my $bytes, $left < $PIECE ? $left : $PIECE) {
        alarm $SILENCE_SECONDS;
        print $client $bytes;
        $left -= length $bytes;
    }
}

# Enters the directory to serve, and returns its start page.
sub enter_output {
    return $ENV{CARREL_ENTRY} if !$ENV{CARREL_OUTPUT} || !chdir $ENV{CARREL_OUTPUT};
    open my $entry, '<', '.entry' or return $ENV{CARREL_ENTRY};
    return <$entry> =~ s/\s+\z//ar;
}

sub answer {
    my ($client) = @_;
    alarm $SILENCE_SECONDS;
    my $request = '';
    until ($request =~ /\r\n\r\n/) {
        return if length $request > $HEAD_MOST || !sysread $client, $request, $PIECE, length $request;
    }
    my ($method, $path) = $request =~ m{^(\S+) /([^\s?]*)} or return refuse($client, '', '400 Bad Request');
    return refuse($client, $method, '405 Method Not Allowed', 'Allow: GET, HEAD') if $method !~ /^(GET|HEAD)$/;
    $path =~ s/%([[:xdigit:]]{2})/chr hex $1/ge;
    return refuse($client, $method, '404 Not Found') if $path =~ m{(^|/)[./]|\0|^(manifest\.json|carrel\.yaml)\z};
    my $start = enter_output();
    if ($path eq '') {
        $path = $start;
        return head($client, '302 Found', 0, 'Location: ./' . escaped($path)) if $path =~ m{/|\.(?!html?\z)\w+\z}i;
    } elsif (-d $path) {
        return head($client, '302 Found', 0, 'Location: ./' . escaped($path =~ s{.*/}{}sr) . '/') if $path !~ m{/\z};
        $path .= -f "${path}index.html" ? 'index.html' : 'index.htm';
    }
    send_file($client, $method, $path, $request);
}

# Allow the session's user and the directory's group, which is the gateway's.
umask 007;
my $server = IO::Socket::UNIX->new(Local => $ARGV[0], Listen => SOMAXCONN) or die "Error: could not listen on the socket: $!\n";
my $WNOHANG = 1;
my $open = 0;
while (1) {
    my $client = $server->accept or next;
    my $child = fork // next;
    if (!$child) { answer($client); exit }
    close $client;
    $open++;
    $open-- while waitpid(-1, $open < $CONNECTIONS_MOST ? $WNOHANG : 0) > 0;
}
