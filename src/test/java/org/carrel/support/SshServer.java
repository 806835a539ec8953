package org.carrel.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// An SSH server (dropbear) on a loopback port, with one key-authenticated account and a Git repository that contains
/// one file.
/// @param target the destination in the form user@host
/// @param options the options for ssh, including a world-readable key
/// @param repository the path of the repository on the server
public record SshServer(Process process, String target, int port, String options, Path repository)
        implements AutoCloseable {
    /// @param directory a directory that all users can traverse
    public static SshServer start(Path directory, String account, Path home) throws Exception {
        Path key = directory.resolve("key");
        Path repository = directory.resolve("repository.git");
        int port = FreePort.next();
        run(directory, """
                ssh-keygen -q -t ed25519 -N '' -f key && chmod 644 key
                install -d -m 700 -o "$1" "$2/.ssh" && install -m 600 -o "$1" key.pub "$2/.ssh/authorized_keys"
                dropbearkey -t ed25519 -f host >/dev/null 2>&1
                git init -q --bare repository.git && git init -q work && cd work && echo in git >file
                git add file && git -c user.name=t -c user.email=t@example.org commit -qm file
                git push -q ../repository.git HEAD:refs/heads/master && git -C ../repository.git symbolic-ref HEAD refs/heads/master
                chown -R "$1" ../repository.git""", account, home.toString());
        Process process = new ProcessBuilder(
                        "dropbear", "-F", "-E", "-s", "-r", "host", "-p", "127.0.0.1:" + port, "-P", "pid")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("sshd.log").toFile())
                .start();
        Await.until("the ssh server", () -> isListening(port));
        String options = "-F none -i " + key + " -p " + port
                + " -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR";
        return new SshServer(process, account + "@127.0.0.1", port, options, repository);
    }

    private static boolean isListening(int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1000);
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    private static void run(Path directory, String script, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-ec", script, "ssh-server"));
        command.addAll(List.of(arguments));
        Path log = directory.resolve("ssh-server.log");
        int status = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start()
                .waitFor();
        if (status != 0) throw new IllegalStateException(Files.readString(log));
    }

    @Override
    public void close() {
        process.destroy();
    }
}
