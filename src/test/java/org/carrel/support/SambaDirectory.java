package org.carrel.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.carrel.support.PemFiles.KeyType;

/// Runs a real Samba Active Directory for the domain LAB (`lab.example`) until this object is closed. The server uses
/// the loopback ports 389, 636, 3268 and 3269.
public final class SambaDirectory implements AutoCloseable {
    public static final String PASSWORD = "Passw0rd.1";

    private final Path directory;
    private final Process process;
    private final Path authority;

    private SambaDirectory(Path directory, Process process, Path authority) {
        this.directory = directory;
        this.process = process;
        this.authority = authority;
    }

    /// @param directory the directory for Samba's files
    public static SambaDirectory open(Path directory) throws Exception {
        run(
                directory,
                "samba-tool",
                "domain",
                "provision",
                "--targetdir=" + directory.resolve("dc"),
                "--realm=LAB.EXAMPLE",
                "--domain=LAB",
                "--server-role=dc",
                "--dns-backend=NONE",
                "--use-rfc2307",
                "--host-name=dc1",
                "--host-ip=127.0.0.1",
                "--adminpass=" + PASSWORD,
                "--option=interfaces=lo",
                "--option=bind interfaces only=yes");
        PemFiles own = PemFiles.make(directory, "samba", KeyType.RSA_2048);
        Files.setPosixFilePermissions(own.key(), PosixFilePermissions.fromString("rw-------"));
        Process process = new ProcessBuilder(
                        "samba",
                        "-i",
                        "-M",
                        "single",
                        "-s",
                        settings(directory),
                        "--option=server services=ldap",
                        "--option=tls certfile=" + own.certificate(),
                        "--option=tls keyfile=" + own.key(),
                        "--option=tls cafile=",
                        "--option=pid directory=" + directory)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("samba.out").toFile())
                .start();
        SambaDirectory samba = new SambaDirectory(directory, process, own.certificate());
        Await.until("Samba answers", Duration.ofSeconds(120), samba::isListening);
        // Relax the password policy, because tests choose their own passwords.
        samba.tool("domain", "passwordsettings", "set", "--complexity=off", "--min-pwd-length=6");
        return samba;
    }

    /// Runs `samba-tool` with the given arguments.
    public void tool(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("samba-tool"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("-s", settings(directory)));
        run(directory, command.toArray(String[]::new));
    }

    private static String settings(Path directory) {
        return directory.resolve("dc/etc/smb.conf").toString();
    }

    /// Returns the CA file for the server's certificate, which is valid for `localhost` and 127.0.0.1.
    public Path authority() {
        return authority;
    }

    private boolean isListening() throws IOException {
        if (!process.isAlive()) throw new AssertionError(Files.readString(directory.resolve("samba.out")));
        try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), 636)) {
            return probe.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    private static void run(Path directory, String... command) throws Exception {
        Path output = directory.resolve("tool.out");
        Process tool = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        if (!tool.waitFor(5, TimeUnit.MINUTES) || tool.exitValue() != 0)
            throw new AssertionError(String.join(" ", command) + ": " + Files.readString(output));
    }

    @Override
    public void close() throws InterruptedException {
        process.destroy();
        if (!process.waitFor(10, TimeUnit.SECONDS)) process.destroyForcibly().waitFor();
    }
}
