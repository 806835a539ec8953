package org.carrel.support;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.carrel.base.http.client.OutboundHttp;

/// Runs the ACME test server pebble and its DNS server on loopback. Pebble really validates each challenge, and every
/// name resolves to 127.0.0.1.
public final class Pebble implements AutoCloseable {
    public static final String KEY_ID = "lab";

    /// A name for which the authority refuses orders.
    public static final String BLOCKED_NAME = "blocked.example";

    static final String PROGRAM = System.getProperty("carrel.pebble", "/usr/bin/pebble");

    private final Path files;
    private final List<Process> processes = new ArrayList<>();
    private final int port = FreePort.next();
    private final int managementPort = FreePort.next();
    private final int dnsPort = FreePort.next();
    private final int dnsManagementPort = FreePort.next();

    private Pebble(Path files) throws IOException {
        this.files = Files.createDirectories(files);
    }

    /// Starts an authority that validates every name in every order.
    /// @param httpPort the port that the authority uses instead of port 80
    /// @param lifetime how long the certificates are valid
    public static Pebble start(Path directory, int httpPort, Duration lifetime) throws Exception {
        return start(directory, httpPort, lifetime, false);
    }

    /// Starts an authority that requires external account binding, and remembers the names that it has validated.
    public static Pebble startWithExternalAccount(Path directory, int httpPort) throws Exception {
        return start(directory, httpPort, Duration.ofDays(90), true);
    }

    private static Pebble start(Path directory, int httpPort, Duration lifetime, boolean hasExternalAccount)
            throws Exception {
        Pebble pebble = new Pebble(directory.resolve("pebble"));
        try {
            pebble.startDns();
            pebble.startAuthority(httpPort, lifetime, hasExternalAccount);
            return pebble;
        } catch (Exception | AssertionError failed) {
            pebble.close();
            throw failed;
        }
    }

    private void startDns() throws Exception {
        run(
                new ProcessBuilder(
                        PROGRAM + "-challtestsrv",
                        "-dns01=127.0.0.1:" + dnsPort,
                        "-management=127.0.0.1:" + dnsManagementPort,
                        "-defaultIPv6=",
                        "-http01=",
                        "-https01=",
                        "-tlsalpn01="),
                dnsPort,
                dnsManagementPort);
        Files.writeString(dnsHook(), """
                #!/bin/bash -e
                if [ "$1" = present ]; then action=set-txt; else action=clear-txt; fi
                body='{"host": "'$2'", "value": "'$3'"}'
                exec 3<>/dev/tcp/127.0.0.1/%d
                echo -ne "POST /$action HTTP/1.0\\r\\nContent-Length: ${#body}\\r\\n\\r\\n$body" >&3
                grep -q '200 OK' <&3
                """.formatted(dnsManagementPort));
        Files.setPosixFilePermissions(dnsHook(), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private void startAuthority(int httpPort, Duration lifetime, boolean hasExternalAccount) throws Exception {
        PemFiles listener = PemFiles.make(files, "listener");
        byte[] random = new byte[64];
        new SecureRandom().nextBytes(random);
        String hmacKey = Base64.getUrlEncoder().withoutPadding().encodeToString(random);
        Files.writeString(hmacKeyFile(), hmacKey + "\n");
        String json = """
                {"pebble": {
                  "listenAddress": "127.0.0.1:%d", "managementListenAddress": "127.0.0.1:%d",
                  "certificate": "%s", "privateKey": "%s", "httpPort": %d, "certificateValidityPeriod": %d,
                  "externalAccountBindingRequired": %b, "externalAccountMACKeys": {"%s": "%s"},
                  "domainBlocklist": ["%s"]}}
                """.formatted(
                        port,
                        managementPort,
                        listener.certificate(),
                        listener.key(),
                        httpPort,
                        lifetime.toSeconds(),
                        hasExternalAccount,
                        KEY_ID,
                        hmacKey,
                        BLOCKED_NAME);
        Path configuration = Files.writeString(files.resolve("pebble.json"), json);
        ProcessBuilder command =
                new ProcessBuilder(PROGRAM, "-strict", "-config=" + configuration, "-dnsserver=127.0.0.1:" + dnsPort);
        command.environment().clear();
        command.environment().put("PEBBLE_VA_NOSLEEP", "1");
        command.environment().put("PEBBLE_AUTHZREUSE", hasExternalAccount ? "100" : "0");
        run(command, port, managementPort);
        HttpRequest root = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + managementPort + "/roots/0"))
                .build();
        Files.writeString(
                rootFile(), new OutboundHttp(Optional.of(caFile())).send(root).body());
    }

    private void run(ProcessBuilder command, int... ports) throws Exception {
        Process process = command.redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(files.resolve("output").toFile()))
                .start();
        processes.add(process);
        for (int listening : ports)
            Await.until("pebble listens", Duration.ofMinutes(1), () -> {
                if (!process.isAlive()) throw new AssertionError("pebble ended: " + output());
                try (Socket _ = new Socket("127.0.0.1", listening)) {
                    return true;
                } catch (IOException notYet) {
                    return false;
                }
            });
    }

    /// Returns a value for `tls.acme`.
    public String settingsYaml() {
        return "{accept-terms: true, directory: '%s', ca-file: %s, dns-hook: [%s], dns-wait: 0s}"
                .formatted(directory(), caFile(), dnsHook());
    }

    public URI directory() {
        return URI.create("https://127.0.0.1:" + port + "/dir");
    }

    /// Returns the CA file for connections to the authority.
    public Path caFile() {
        return files.resolve("listener.crt");
    }

    /// Returns the CA file for the certificates that the authority issues.
    public Path rootFile() {
        return files.resolve("root.crt");
    }

    public Path dnsHook() {
        return files.resolve("dns-hook");
    }

    public Path hmacKeyFile() {
        return files.resolve("hmac-key");
    }

    /// Returns the log of both servers.
    public String output() throws IOException {
        return Files.readString(files.resolve("output"));
    }

    @Override
    public void close() throws InterruptedException {
        for (Process process : processes) process.destroyForcibly().waitFor();
    }
}
