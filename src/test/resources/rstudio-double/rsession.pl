# A DOUBLE of RStudio's `rsession`, for tests; see rserver.pl. It has no R, but knows some of what one types there:
#   Sys.sleep(N)                                    executes for N seconds and needs no CPU
#   t <- Sys.time() + N; while (Sys.time() < t) {}  computes for N seconds
#   x <- sort(runif(N))                             computes for a while, and hears nobody meanwhile
#   x <- "TEXT"   cat("<<", x, ">>", sep = "")      also a text itself, getwd() or Sys.getpid()
#   rm(x)   Sys.setenv(NAME = "TEXT")               cat() also knows Sys.getenv("NAME"), exists("x"), toString(.libPaths())
#   shiny::runApp(…, port = N)                      executes and listens until the process ends
# Objects, variables, library paths and the terminals' variables survive a suspension (RSessionState.cpp). ~/.Rprofile
# may contain Sys.sleep(N) or q(). The hooks of Shiny and RStudio run in a real R, if one is installed.
#
# Kept from the contract: signals and exit codes (SessionMain.cpp), the files of an active session with the
# directory's misspelt name (RActiveSessionStorage.hpp), events held for 50 s (SessionClientEventService.cpp) with one
# about memory each 10 s (SessionSystemResources.cpp), calls that are answered later by an event
# (SessionOfflineService.cpp), one client at a time, the token against forged requests, obscured ports (UrlPorts.cpp).
use strict;
use warnings;
use Digest::SHA qw(sha1_base64);
use Errno qw(EAGAIN EINTR);
use IO::Select;
use IO::Socket::INET;
use IO::Socket::UNIX;
use JSON::PP ();
use POSIX qw(WNOHANG);
use Time::HiRes qw(time);

use constant { BODY_MOST => 256 << 20, EX_FORCE => 101, CLIENTS_MOST => 200, EVENTS_MOST => 10_000,
    POLL_SECONDS => 50, MEMORY_SECONDS => 10, LATER_SECONDS => 0.2 };

my $json = JSON::PP->new->canonical->utf8->allow_nonref;
my %option = ('-u' => '', @ARGV);
my $user  = $option{'-u'};
my $home  = $ENV{HOME};
my $path  = "$ENV{RS_SESSION_TMP_DIR}/$user-d";
my $base  = ($ENV{RSTUDIO_DATA_HOME} // "$home/.local/share/rstudio") . '/sessions/active';
my ($suspend, $force) = (0, 0);
$SIG{USR1} = sub { $suspend = 1 };
$SIG{USR2} = sub { $force = 1 };
$SIG{TERM} = sub { $force = 1 };
$SIG{PIPE} = 'IGNORE';
$SIG{CHLD} = 'IGNORE';

my $terminal_variables = "$base/../../console07/1.env";
my $library_paths = $ENV{R_LIBS_USER} // '';
my $startup_file = delete $ENV{R_TESTS};
my $app;
chdir $home;
my ($preferences) = grep { -f } map { "$_/rstudio/rstudio-prefs.json" } split /:/, $ENV{XDG_CONFIG_DIRS} // '';
# Only the preference makes a resumed R run its profile. The option for its default has no effect (UserPrefs.cpp).
my $runs_profile = !grep({ -d } glob "$base/session-*/suspended-session-data")
    || $preferences && $json->decode(slurp($preferences))->{run_rprofile_on_resume};
my $profile_file = $ENV{R_PROFILE_USER} // '.Rprofile';
my $profile = $runs_profile && -f $profile_file ? slurp($profile_file) : '';
$library_paths = $1 if $profile =~ /\.libPaths\("(.*)"\)/;
sleep $1 if $profile =~ /Sys\.sleep\((\d+)\)/;
exit 1 if $profile =~ /\bq\(/;
# hooks.R does this when R has started.
unlink "$ENV{CARREL_RSTUDIO_TMP}/loading" if $startup_file;
unlink "$ENV{RSTUDIO_DATA_HOME}/carrel-safe-unfinished" if $ENV{CARREL_SAFE_START};
my ($directory, $kept, $resumed) = open_state();
my $port_token = '';
# of the IDE's page; `polled` since it began
my ($client_id, $polled, $last_event, @events) = ('', 0, -1);
my ($executing_until, $burning, $deaf, $told_memory) = (0, 0, 0, time);
my (%reading, @polls, @later, %terminals);
property(running => 1);
property(activity_state => 'running');
property(executing => 0) unless -f "$directory/properites/executing";
property('last-used' => millis());

unlink $path;
my $listener = IO::Socket::UNIX->new(Local => $path, Listen => 128) or die "rsession: $path: $!\n";
chmod 0666, $path;
my $terminal = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 16) or die "rsession: terminal: $!\n";
my $select = IO::Select->new($listener, $terminal);
work();

# ---- state on disk

sub open_state {
    system 'mkdir', '-p', $base;
    my ($old) = sort { -M $a <=> -M $b } glob "$base/session-*";
    return restore($old) if $old;
    my $new = sprintf '%s/session-%08x', $base, int rand 0xffffffff;
    # the name is misspelt there
    mkdir $new;
    mkdir "$new/properites";
    # left by an R that ended to open a project
    my $project = -f "$base/../next-project" ? slurp("$base/../next-project") : 'none';
    unlink "$base/../next-project";
    chdir $project =~ s/^~/$home/r unless $project eq 'none';
    $directory = $new;
    property(project => $project);
    return restore($new);
}

# The saved files stay until the next suspension replaces them.
sub restore {
    my ($session) = @_;
    my $saved = "$session/suspended-session-data";
    rename "$base/../../suspended-session", $saved unless -d $saved;
    return ($session, {}, 0) unless -d $saved;
    %ENV = (%ENV, read_variables("$saved/environment_vars"));
    $library_paths = slurp("$saved/libpaths") if -f "$saved/libpaths";
    return ($session, -f "$saved/environment" ? $json->decode(slurp("$saved/environment")) : {}, 1);
}

sub read_variables { return -f $_[0] ? slurp($_[0]) =~ /^(\w+)="(.*)"$/mg : () }
sub write_variables { spurt($_[0], join '', map { "$_=\"$ENV{$_}\"\n" } sort keys %ENV) }

sub run_in_r {
    local $ENV{R_TESTS} = $startup_file // return;
    system 'Rscript', '--default-packages=base', map { ('-e', $_) } @_;
}

sub slurp { open my $in, '<', $_[0] or die "rsession: $_[0]: $!\n"; local $/; return <$in> }
sub spurt { open my $out, '>', $_[0] or return; print $out $_[1]; return close $out }

sub property {
    my ($name, $value) = @_;
    spurt("$directory/properites/.$name", $value) and rename "$directory/properites/.$name", "$directory/properites/$name";
}

sub millis { return sprintf '%.6f', int(time * 1000) }

sub suspend_now {
    my ($code) = @_;
    property(suspend_timestamp => POSIX::strftime('%Y-%m-%dT%H:%M:%S', gmtime));
    my $saved = "$directory/suspended-session-data";
    mkdir $saved;
    spurt("$saved/rversion", $ENV{RSTUDIO_DEFAULT_R_VERSION}) if !-e "$saved/rversion" || unlink "$saved/rversion";
    write_variables("$saved/environment_vars");
    spurt("$saved/libpaths", $library_paths);
    # A failure to save is not reported (RSuspend.cpp).
    spurt("$saved/environmentTmp", $json->encode($kept)) and rename "$saved/environmentTmp", "$saved/environment";
    property(activity_state => 'saved');
    property('last-used' => millis());
    property(running => 0);
    property(executing => 0);
    unlink $path;
    exit $code;
}

# ---- the loop

sub work {
    while (1) {
        my $executing = $executing_until > time;
        if ($executing_until && !$executing) {
            $executing_until = $burning = $deaf = 0;
            property(executing => 0);
            event('console_prompt', { prompt => '> ' });
            while (my $one = shift @later) {
                typed($one->{text});
                next unless $one->{socket};
                $one->{handle}
                    ? event('async_completion', { handle => $one->{handle}, response => { result => undef } })
                    : answer($one->{socket}, { result => undef });
                last if $executing_until;
            }
        }
        suspend_now(EX_FORCE) if $force && !$deaf;
        suspend_now(0) if $suspend && !$executing;
        if ($burning) { my $until = time + 0.02; 1 while time < $until }
        for my $ready ($select->can_read($burning ? 0 : 0.1)) {
            if ($ready == $listener || $ready == $terminal || $app && $ready == $app) {
                my $client = $ready->accept or next;
                if (keys %reading > CLIENTS_MOST) { close $client; next }
                $reading{ fileno $client } = { socket => $client, text => '', web => $ready == $terminal };
                $select->add($client);
            } else {
                heard($ready);
            }
        }
        tell_memory() if time > $told_memory + MEMORY_SECONDS;
        answer_later();
        polls();
    }
}

# As long as the user's own settings don't forbid it.
sub tell_memory {
    $told_memory = time;
    my $settings = "$home/.config/rstudio/rstudio-prefs.json";
    event('memory_usage_changed', { process => { kb => 1 } })
        unless -f $settings && slurp($settings) =~ /"show_memory_usage"\s*:\s*false/;
}

# Who waits for an R that hears nobody is answered, and told by an event when it is done.
sub answer_later {
    for my $one (grep { $_->{socket} && !$_->{handle} && $polled && time > $_->{since} + LATER_SECONDS } @later) {
        $one->{handle} = sprintf '%08x-%04x', int rand 0xffffffff, int rand 0xffff;
        answer($one->{socket}, { asyncHandle => $one->{handle} });
    }
}

sub heard {
    my ($socket) = @_;
    my $one = $reading{ fileno $socket } or return;
    my $read = sysread $socket, $one->{text}, 65536, length $one->{text};
    return if !defined $read && ($! == EAGAIN || $! == EINTR);
    return gone($socket) unless $read;
    return frames($one) if $one->{open};
    return gone($socket) if length $one->{text} > BODY_MOST;
    my $end = index $one->{text}, "\r\n\r\n";
    return if $end < 0;
    my ($length) = substr($one->{text}, 0, $end + 2) =~ /^Content-Length: (\d+)/mi;
    return if length $one->{text} < $end + 4 + ($length // 0);
    my $head = substr $one->{text}, 0, $end + 2;
    my $body = substr $one->{text}, $end + 4, $length // 0;
    return upgrade($one, $head) if $one->{web};
    request($socket, $head, $body);
}

sub gone {
    my ($socket) = @_;
    @polls = grep { $_->{socket} != $socket } @polls;
    $select->remove($socket);
    delete $reading{ fileno $socket };
    close $socket;
}

# @param $value of the JSON, or a text as it is
sub answer {
    my ($socket, $value, @fields) = @_;
    my $body = ref $value ? $json->encode($value) : $value;
    push @fields, 'Content-Type: application/json' unless grep { /^Content-Type:/ } @fields;
    my $text = "HTTP/1.1 200 OK\r\n" . join('', map { "$_\r\n" } @fields)
        . "Expires: Fri, 01 Jan 1990 00:00:00 GMT\r\nPragma: no-cache\r\n"
        . "Cache-Control: no-cache, no-store, max-age=0, must-revalidate\r\n"
        . 'Content-Length: ' . length($body) . "\r\nConnection: close\r\n\r\n$body";
    $socket->blocking(1);
    my $done = 0;
    while ($done < length $text) { $done += syswrite($socket, $text, length($text) - $done, $done) // last }
    gone($socket);
}

sub refuse {
    my ($socket, $code, $message, $why) = @_;
    answer($socket, { error => { code => $code, message => $message, error => $why } });
}

# ---- what it is asked

sub request {
    my ($socket, $head, $body) = @_;
    my ($target) = $head =~ m{^[A-Z]+ (\S+)};
    my ($name) = split /\?/, $target;
    return upload($socket, $head, $body) if $name eq '/upload';
    # beside the contract, for tests: what arrived, and how it stands
    return answer($socket, headers($head)) if $name eq '/session/headers';
    return answer($socket, standing()) if $name eq '/session/state';
    my $asked = eval { $json->decode($body) };
    $asked = {} if ref $asked ne 'HASH';
    my @params = ref $asked->{params} eq 'ARRAY' ? @{ $asked->{params} } : ();
    my $client = $asked->{clientId} // '';
    return poll($socket, $client, $params[0] // -1) if $name eq '/events/get_events';
    return answer($socket, '') unless $name =~ m{^/rpc/(\w+)$};
    my $method = $1;
    if ($method eq 'suspend_session') { $params[0] ? $force = 1 : $suspend = 1; return answer($socket, { result => undef }) }
    my ($cookie) = $head =~ /^Cookie:.*?\brs-csrf-token=([^;\r\n]*)/mi;
    my ($token)  = $head =~ /^X-(?:RS-)?CSRF-Token: *([^\r\n]*?) *\r$/mi;
    my $trusted = ($token // '') ne '' && $token eq ($cookie // '');
    if ($method eq 'client_init') {
        return refuse($socket, 100, 'Error occurred while executing method',
            { category => 'MissingCSRFToken', code => 8, message => 'MissingCSRFToken error 8' }) unless $trusted;
        return client_init($socket, $head, $asked->{method} ? $params[0] : undef);
    }
    return refuse($socket, 6, 'jsonrpc error 6 (Invalid json-rpc request)') unless $asked->{method};
    return refuse($socket, 3, 'jsonrpc error 3 (Client unauthorized)') unless $trusted;
    return refuse($socket, 4, 'jsonrpc error 4 (Invalid client id)') if $client ne $client_id;
    if ($method eq 'console_input') {
        return refuse($socket, 8, 'jsonrpc error 8 (Parameter missing)') if @params < 3;
        return push @later, { socket => $socket, text => $params[0], since => time } if $deaf;
        answer($socket, { result => undef });
        return $executing_until > time ? push @later, { text => $params[0] } : typed($params[0]);
    }
    return quit($socket, $params[1] // '') if $method eq 'quit_session';
    return complete_upload($socket, @params) if $method eq 'complete_upload';
    return start_terminal($socket) if $method eq 'start_terminal';
    return answer($socket, { result => undef }) if $method eq 'process_start';
    return refuse($socket, 7, 'jsonrpc error 7 (Method not found)');
}

# @param $url of the page, which alone makes a new token for ports
sub client_init {
    my ($socket, $head, $url) = @_;
    my $joined = $client_id ne '';
    $client_id = sprintf '%08x-%04x', int rand 0xffffffff, $$ & 0xffff;
    $polled = 0;
    @events = ();
    my @cookie;
    if (defined $url) {
        $port_token = sprintf '%04x%04x%04x', map { 1 + int rand 65535 } 1 .. 3;
        my ($root) = $head =~ /^X-RStudio-Root-Path: *([^\r\n]*?) *\r$/mi;
        @cookie = "Set-Cookie: port-token=$port_token; path=" . ($root // '/') . '; HttpOnly';
    }
    my $project = slurp("$directory/properites/project");
    answer($socket, { ep => 'false', result => {
        clientId => $client_id, mode => 'server', systemUsername => $user, userIdentity => $user, user_home_path => $home,
        resumed => $resumed || $joined ? JSON::PP::true : JSON::PP::false, session_id => $directory =~ s/.*-//r,
        initial_working_dir => '~', active_project_file => $project eq 'none' ? undef : "$project/it.Rproj",
    } }, @cookie);
}

sub standing {
    return { user => $user, uid => $< + 0, pid => $$ + 0, resumed => $resumed, kept => $kept, cwd => POSIX::getcwd(),
        executing => $executing_until > time ? 1 : 0 };
}

sub headers {
    my ($first, @lines) = split /\r\n/, $_[0];
    return { map { my ($name, $value) = split /: */, $_, 2; (lc $name, $value // '') } @lines };
}

sub typed {
    my ($text) = @_;
    event('console_write_input', { text => "$text\n", console => '' });
    if ($text =~ /Sys\.sleep\(([\d.]+)\)|Sys\.time\(\) \+ ([\d.]+)|(sort)\(runif/) {
        $executing_until = time + ($1 // $2 // 2);
        $burning = defined $2;
        $deaf = defined $3;
        property(executing => 1);
        return;
    }
    if ($text =~ /^shiny::runApp\(.*port = (\d+)/) {
        my $port = $1;
        $app = IO::Socket::INET->new(LocalAddr => "127.0.0.1:$port", Listen => 16, ReuseAddr => 1);
        $select->add($app);
        $executing_until = time + 86_400;
        property(executing => 1);
        return run_in_r("for (hook in getHook('shiny.onAppStart')) hook('http://127.0.0.1:$port')");
    }
    if ($text =~ /^(\w+) <- "(.*)"$/) { $kept->{$1} = $2 }
    elsif ($text =~ /^Sys\.setenv\((\w+) = "(.*)"\)$/) { $ENV{$1} = $2 }
    elsif ($text =~ /^cat\("<<", (.*), ">>", sep = ""\)$/) {
        my $value = evaluate("$1");
        defined $value
            ? event('console_output', { text => "<<$value>>", console => '' })
            : event('console_error', { text => "Error: object '$1' not found\n", console => '' });
    }
    property(executing => 0);
    event('console_prompt', { prompt => '> ' });
}

sub evaluate {
    local ($_) = @_;
    return $1 if /^"(.*)"$/;
    return $ENV{$1} // '' if /^Sys\.getenv\("(\w+)"\)$/;
    return exists $kept->{$1} ? 'TRUE' : 'FALSE' if /^exists\("(\w+)"\)$/;
    return { %$kept, 'getwd()' => POSIX::getcwd(), 'Sys.getpid()' => $$, 'toString(.libPaths())' => $library_paths }->{$_};
}

# @param $project its file, where one is to be opened by the next R
sub quit {
    my ($socket, $project) = @_;
    answer($socket, { result => JSON::PP::true });
    spurt("$base/../next-project", $project =~ s{/[^/]*$}{}r) if $project ne '';
    unlink $path;
    system 'rm', '-rf', $directory;
    exit($project eq '' ? 0 : 100);
}

# ---- files

sub upload {
    my ($socket, $head, $body) = @_;
    my $html = 'Content-Type: text/html';
    my ($cut) = $head =~ /boundary=([^;\r]+)/i;
    my ($name, $to, $from, $end);
    for (my $at = 0; defined $cut && ($at = index $body, "--$cut\r\n", $at) >= 0;) {
        my $begin = index($body, "\r\n\r\n", $at) + 4;
        my $part = substr $body, $at, $begin - $at;
        my $over = index $body, "\r\n--$cut", $begin;
        last if $over < 0;
        if ($part =~ /filename="([^"]*)"/) { ($name, $from, $end) = ($1, $begin, $over) }
        elsif ($part =~ /name="targetDirectory"/) { $to = substr $body, $begin, $over - $begin }
        $at = $over;
    }
    return answer($socket, { error => { code => 10, message => 'jsonrpc error 10 (Parameter value invalid)', error => undef } }, $html)
        unless defined $name && defined $to;
    system 'mkdir', '-p', "$home/.local/share/rstudio/tmp";
    my $file = sprintf '%s/.local/share/rstudio/tmp/%08x.bin', $home, int rand 0xffffffff;
    spurt($file, substr $body, $from, $end - $from);
    answer($socket, { result => { overwrites => [], token => { filename => $name, uploadedTempFile => $file,
        targetDirectory => $to =~ s/^~/$home/r, isZip => JSON::PP::false, unzipFound => JSON::PP::false } } }, $html);
}

sub complete_upload {
    my ($socket, $token, $commit) = @_;
    $commit ? rename $token->{uploadedTempFile}, "$token->{targetDirectory}/$token->{filename}" : unlink $token->{uploadedTempFile};
    answer($socket, { result => undef });
}

# ---- events

sub event {
    my ($type, $data) = @_;
    shift @events if @events > EVENTS_MOST;
    push @events, { id => ++$last_event, type => $type, data => $data };
}

sub poll {
    my ($socket, $client, $last) = @_;
    return refuse($socket, 4, 'jsonrpc error 4 (Invalid client id)') if $client ne $client_id;
    $polled = 1;
    push @polls, { socket => $socket, until => time + POLL_SECONDS, last => $last, client => $client };
}

sub polls {
    for my $one (@polls) {
        my @new = grep { $_->{id} > $one->{last} } @events;
        if ($one->{client} ne $client_id) { refuse($one->{socket}, 4, 'jsonrpc error 4 (Invalid client id)'); return }
        next if !@new && time < $one->{until};
        answer($one->{socket}, { ep => 'false', result => \@new });
        return;
    }
}

# ---- the terminal: a WebSocket behind an obscured port, which runs what it hears and says little

sub start_terminal {
    my ($socket) = @_;
    my $handle = sprintf '%08X', int rand 0xffffffff;
    $terminals{$handle} = 1;
    answer($socket, { result => { handle => $handle, channel_mode => 1, channel_id => obscured($terminal->sockport) } });
}

sub run_in_terminal {
    local %ENV = (%ENV, read_variables($terminal_variables));
    mkdir $terminal_variables =~ s{/[^/]*$}{}r;
    write_variables($terminal_variables);
    return scalar `$_[0]`;
}

sub obscured {
    my ($port) = @_;
    my ($factor, $mask) = (hex substr($port_token, 0, 4), hex substr $port_token, 4);
    return sprintf '%08x', (($port * 8854) % 65535 * $factor) ^ $mask;
}

sub upgrade {
    my ($one, $head) = @_;
    my ($handle) = $head =~ m{^GET /terminal/(\w+)/};
    my ($key) = $head =~ /^Sec-WebSocket-Key: *(\S+)/mi;
    return gone($one->{socket}) unless defined $key && $terminals{ $handle // '' };
    my $accept = sha1_base64($key . '258EAFA5-E914-47DA-95CA-C5AB0DC85B11') . '=';
    syswrite $one->{socket},
        "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: $accept\r\n\r\n";
    $one->{open} = 1;
    $one->{text} =~ s/^.*?\r\n\r\n//s;
    frames($one);
}

sub frames {
    my ($one) = @_;
    while (length $one->{text} >= 6) {
        my ($first, $second) = unpack 'CC', $one->{text};
        my $length = $second & 127;
        return gone($one->{socket}) if $length > 125 || !($second & 128);
        return if length $one->{text} < 6 + $length;
        my $mask = substr $one->{text}, 2, 4;
        my $data = substr($one->{text}, 6, $length) ^ substr $mask x 32, 0, $length;
        substr $one->{text}, 0, 6 + $length, '';
        return gone($one->{socket}) if ($first & 15) == 8;
        # `a` begins what was typed and printed, `b` only asks whether somebody is there
        my $said = $data =~ /^a(.*)/s ? 'a' . run_in_terminal("$1") : $data;
        syswrite $one->{socket}, pack('CC', $first, length $said) . $said;
    }
}
