package org.carrel.support;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Runs a test double of RStudio Server (`src/test/resources/rstudio-double`) as root, with its own accounts. If
/// `-Dcarrel.rstudio` or `CARREL_RSTUDIO` gives the path of a real `rserver`, that server runs instead.
///
/// This class shares no code with the RStudio app kind, and computes sign-in cookies independently.
public final class RStudioServerDouble implements AutoCloseable {
    public static final String KEY = "0123456789abcdef0123456789abcdef";
    private static final Optional<String> REAL =
            Optional.ofNullable(System.getProperty("carrel.rstudio", System.getenv("CARREL_RSTUDIO")));
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ROOT);

    private final Path directory;
    private final Path socket;
    private final Path key;
    private Process process;
    private String secret = KEY;

    /// An HTTP response, split into its head and its body.
    public record Reply(int status, String head, String body) {
        public Optional<String> header(String name) {
            return head.lines()
                    .filter(line -> line.regionMatches(true, 0, name + ":", 0, name.length() + 1))
                    .map(line -> line.substring(name.length() + 1).strip())
                    .findFirst();
        }
    }

    private RStudioServerDouble(Path directory, Path key) {
        this.directory = directory;
        this.socket = directory.resolve("s");
        this.key = key;
    }

    /// @param directory a new directory with a short path that all users can traverse
    /// @param key the cookie key file that related servers share; it is created if missing
    public static RStudioServerDouble open(Path directory, Path key) throws Exception {
        Files.createDirectories(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        if (!Files.exists(key)) {
            Files.writeString(key, KEY);
            Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        }
        RStudioServerDouble it = new RStudioServerDouble(directory, key);
        it.start();
        return it;
    }

    public static boolean isReal() {
        return REAL.isPresent();
    }

    /// Skips the rest of the test against a real server. Only the double exposes its state and supports its special
    /// console commands.
    public static void assumeDouble() {
        assumeFalse(isReal(), "only the double tells that");
    }

    private void start() throws Exception {
        // The previous server leaves its socket file behind.
        Files.deleteIfExists(socket);
        List<String> command = new ArrayList<>();
        command.addAll(program(directory.resolve("bin")));
        command.addAll(List.of(
                "--server-daemonize=0",
                "--www-socket=" + socket,
                "--secure-cookie-key-file=" + key,
                "--server-data-dir=" + directory.resolve("d"),
                // Use private files, because several servers may run on this machine.
                "--server-pid-file=" + directory.resolve("pid"),
                "--database-config-file="
                        + Files.writeString(
                                directory.resolve("database.conf"),
                                "provider=sqlite\ndirectory=" + directory.resolve("db") + "\n")));
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        Await.until("rserver listens", () -> {
            if (!process.isAlive()) throw new AssertionError("rserver ended: " + log());
            return Files.exists(socket) && isResponding();
        });
    }

    /// Returns whether the server responds. The socket file appears shortly before the server listens.
    private boolean isResponding() throws IOException {
        try {
            return send("GET", "/auth-sign-in", "").status() == 200;
        } catch (ConnectException notYet) {
            return false;
        }
    }

    /// Returns the command that starts the real `rserver` if one is configured, or the double otherwise.
    public static List<String> program(Path bin) throws IOException {
        return REAL.isPresent() ? List.of(REAL.get()) : install(bin);
    }

    /// Installs the double in the directory and returns the command that starts it.
    public static List<String> install(Path bin) throws IOException {
        Files.createDirectories(bin);
        for (String name : List.of("rserver", "rsession")) copy(Path.of("/usr/bin/perl"), bin.resolve(name));
        for (String name : List.of("rserver.pl", "rsession.pl", "ide.html"))
            copy(Path.of("target/test-classes/rstudio-double", name), bin.resolve(name));
        Files.setPosixFilePermissions(bin, PosixFilePermissions.fromString("rwxr-xr-x"));
        return List.of(
                bin.resolve("rserver").toString(), bin.resolve("rserver.pl").toString());
    }

    private static void copy(Path from, Path to) throws IOException {
        if (Files.exists(to)) return;
        Files.copy(from, to);
        Files.setPosixFilePermissions(to, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /// Replaces the cookie key and restarts the server, as an administrator would. The restart suspends the
    /// sessions.
    public void renewKey() throws Exception {
        secret = "fedcba9876543210fedcba9876543210";
        Files.writeString(key, secret);
        close();
        start();
    }

    /// Returns the cookie of a browser that has signed in directly to the server.
    public String cookie(String account) {
        return cookie(secret, account, Instant.now().plusSeconds(3600));
    }

    public Path socket() {
        return socket;
    }

    public Path key() {
        return key;
    }

    public String log() throws IOException {
        return Files.readString(directory.resolve("log"));
    }

    /// Computes a signed cookie with the algorithm in `SecureCookie.cpp`.
    public static String cookie(String keyText, String account, Instant until) {
        String date = DATE.format(until.atOffset(ZoneOffset.UTC));
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(keyText.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
            byte[] signature = mac.doFinal((account + date).getBytes(StandardCharsets.UTF_8));
            return escaped(account) + "|" + escaped(date) + "|"
                    + escaped(Base64.getEncoder().encodeToString(signature));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static String escaped(String text) {
        StringBuilder out = new StringBuilder();
        for (char c : text.toCharArray())
            if (Character.isLetterOrDigit(c) || "~!*()'.-_".indexOf(c) >= 0) out.append(c);
            else out.append(String.format("%%%02X", (int) c));
        return out.toString();
    }

    /// Sends a request on a new connection, as a gateway does.
    public Reply send(String method, String path, String body, String... headers) throws IOException {
        StringBuilder text = new StringBuilder(method + " " + path + " HTTP/1.1\r\nHost: localhost\r\n");
        if (Stream.of(headers).noneMatch(header -> header.startsWith("User-Agent:")))
            text.append("User-Agent: Firefox\r\n");
        for (String header : headers) text.append(header).append("\r\n");
        if (!body.isEmpty())
            text.append("Content-Length: ")
                    .append(body.getBytes(StandardCharsets.UTF_8).length)
                    .append("\r\n");
        return exchange(text.append("\r\n").append(body).toString());
    }

    /// Sends a complete raw HTTP request and returns the response.
    public Reply exchange(String request) throws IOException {
        return exchange(socket, request);
    }

    /// Sends text that need not be a valid request, closes the output, and discards the response.
    public void exchangeAndHangUp(String request) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            ByteBuffer out = ByteBuffer.wrap(request.getBytes(StandardCharsets.UTF_8));
            while (out.hasRemaining()) channel.write(out);
            channel.shutdownOutput();
            ByteBuffer in = ByteBuffer.allocate(1 << 16);
            while (channel.read(in) >= 0) in.clear();
        }
    }

    public static Reply exchange(Path socket, String request) throws IOException {
        return exchange(UnixDomainSocketAddress.of(socket), request);
    }

    public static Reply exchange(SocketAddress server, String request) throws IOException {
        try (SocketChannel channel = SocketChannel.open(server)) {
            ByteBuffer out = ByteBuffer.wrap(request.getBytes(StandardCharsets.UTF_8));
            while (out.hasRemaining()) channel.write(out);
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            ByteBuffer in = ByteBuffer.allocate(1 << 16);
            while (channel.read(in) >= 0) {
                all.write(in.array(), 0, in.position());
                in.clear();
            }
            return reply(all.toString(StandardCharsets.UTF_8));
        }
    }

    private static Reply reply(String text) throws IOException {
        int end = text.indexOf("\r\n\r\n");
        if (end < 0 || !text.startsWith("HTTP/1.1 ")) throw new IOException("no answer: " + text);
        return new Reply(Integer.parseInt(text.substring(9, 12)), text.substring(0, end), text.substring(end + 4));
    }

    /// Lets half a minute pass, after which the server renews the account's cookies.
    public void halfAMinuteLater(String account) throws Exception {
        if (isReal()) Thread.sleep(Duration.ofSeconds(31));
        else
            Files.setLastModifiedTime(
                    directory.resolve("d/own/issued-" + account),
                    FileTime.from(Instant.now().minusSeconds(31)));
    }

    /// Returns whether the double is handling a request. The double forks one process per request.
    public boolean isHandlingRequest() {
        return process.children()
                .anyMatch(child -> child.info().command().orElse("").endsWith("/rserver"));
    }

    /// Returns the IDs of the account's `rsession` processes.
    public static List<Long> sessions(String account) throws Exception {
        return command("pgrep", "-x", "rsession", "-u", account)
                .lines()
                .map(Long::parseLong)
                .toList();
    }

    /// Creates an ordinary operating system account.
    /// @param parent the parent of the home directory, which all users must be able to traverse
    public static void makeAccount(String name, Path parent) throws Exception {
        removeAccount(name);
        command(AccountFiles.withLock(
                "useradd",
                "--no-user-group",
                "--create-home",
                "--home-dir",
                parent.resolve(name).toString(),
                name));
    }

    /// Creates the directories in the given order, owned by the account.
    public static void makeDirectories(String account, Path... directories) throws Exception {
        for (Path directory : directories) command("install", "-d", "-o", account, directory.toString());
    }

    public static void removeAccount(String name) throws Exception {
        for (long pid : sessions(name)) ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
        command(AccountFiles.withLock("userdel", "--force", name));
    }

    /// A web app that runs as the given account, because `rserver` proxies only to a user's own apps. The app
    /// echoes the request path and sends a Location header of `/there`. Port 0 selects any free port.
    public static final class App implements AutoCloseable {
        private static final String PROGRAM = """
                my $all = IO::Socket::INET->new(LocalAddr => '127.0.0.1', LocalPort => $ARGV[0], Listen => 9, ReuseAddr => 1)
                    or die "port $ARGV[0]: $!";
                $| = 1;
                print $all->sockport, "\\n";
                while (my $one = $all->accept) {
                    my ($path) = <$one> =~ / (\\S+) /;
                    while (defined(my $line = <$one>)) { last if $line eq "\\r\\n" }
                    my $said = "app at $path";
                    print $one "HTTP/1.1 200 OK\\r\\nLocation: /there\\r\\nContent-Length: ", length $said,
                        "\\r\\nConnection: close\\r\\n\\r\\n$said";
                    close $one;
                }
                """;
        private final Process process;
        private final int port;

        public App(String account, int port) throws IOException {
            process = new ProcessBuilder(
                            "setpriv",
                            "--reuid=" + account,
                            "--clear-groups",
                            "perl",
                            "-MIO::Socket::INET",
                            "-e",
                            PROGRAM,
                            Integer.toString(port))
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            String line = process.inputReader().readLine();
            if (line == null) throw new IOException("the app has ended");
            this.port = Integer.parseInt(line);
        }

        public int port() {
            return port;
        }

        @Override
        public void close() {
            process.destroy();
        }
    }

    private static String command(String... arguments) throws Exception {
        Process process = new ProcessBuilder(arguments)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (InputStream output = process.getInputStream()) {
            String text = new String(output.readAllBytes(), StandardCharsets.UTF_8);
            process.waitFor();
            return text;
        }
    }

    /// Stops the server as `systemctl stop` does, which suspends its sessions.
    @Override
    public void close() throws Exception {
        process.destroy();
        if (!process.waitFor(20, TimeUnit.SECONDS)) process.destroyForcibly();
    }
}
