package org.carrel.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/// Runs a real reverse proxy in front of Carrel on a loopback port until this object is closed. The proxy uses the
/// configuration from the guide.
public final class ReverseProxyProcess implements AutoCloseable {
    private static final Path GUIDE = Path.of("docs/guide/proxies.md");
    private static final String MODULES = "/usr/lib/apache2/modules/mod_";

    /// The supported proxies, named after the guide's code blocks. Each one adds the global settings that a system
    /// installation would provide.
    public enum Kind {
        NGINX("/usr/sbin/nginx") {
            @Override
            List<String> command(Path directory, int port, String block) throws IOException {
                Path file = write(
                        directory, """
                        daemon off;
                        pid %1$s/pid;
                        error_log stderr;
                        events {}
                        http {
                          access_log off;
                          client_body_temp_path %1$s/body; proxy_temp_path %1$s/proxy; fastcgi_temp_path %1$s/fastcgi;
                          uwsgi_temp_path %1$s/uwsgi; scgi_temp_path %1$s/scgi;
                          %2$s
                        }
                        """.formatted(directory, block.replace("listen 443", "listen 127.0.0.1:" + port)));
                return List.of(program(), "-p", directory.toString(), "-c", file.toString());
            }
        },
        APACHE("/usr/sbin/apache2") {
            @Override
            List<String> command(Path directory, int port, String block) throws IOException {
                StringBuilder modules = new StringBuilder();
                for (String name : List.of("mpm_event", "authz_core", "ssl", "headers", "proxy", "proxy_http"))
                    modules.append("LoadModule %1$s_module %2$s%1$s.so\n".formatted(name, MODULES));
                Path file =
                        write(directory, """
                        %1$s
                        ServerName localhost
                        ServerRoot %2$s
                        DefaultRuntimeDir %2$s
                        PidFile %2$s/pid
                        ErrorLog /dev/stderr
                        User nobody
                        Group nogroup
                        Listen 127.0.0.1:%3$d
                        %4$s
                        """.formatted(modules, directory, port, block.replace("*:443", "*:" + port)));
                return List.of(program(), "-X", "-f", file.toString());
            }
        },
        HAPROXY("/usr/sbin/haproxy") {
            @Override
            List<String> command(Path directory, int port, String block) throws IOException {
                Path file = write(directory, block.replace("bind :443", "bind 127.0.0.1:" + port));
                return List.of(program(), "-db", "-f", file.toString());
            }
        },
        CADDY("/usr/bin/caddy") {
            @Override
            List<String> command(Path directory, int port, String block) throws IOException {
                Path file = write(directory, """
                        {
                          admin off
                          auto_https disable_redirects
                          https_port %d
                          default_bind 127.0.0.1
                        }
                        %s""".formatted(port, block));
                return List.of(program(), "run", "--adapter", "caddyfile", "--config", file.toString());
            }
        };

        private final String program;

        Kind(String program) {
            this.program = program;
        }

        String program() {
            return program;
        }

        public boolean isInstalled() {
            return Files.isExecutable(Path.of(program));
        }

        /// @param block the configuration from the guide, with the test's host names, addresses and
        ///     certificates
        abstract List<String> command(Path directory, int port, String block) throws IOException;

        private static Path write(Path directory, String settings) throws IOException {
            return Files.writeString(directory.resolve("settings"), settings);
        }
    }

    private final Process process;
    private final int port;

    private ReverseProxyProcess(Process process, int port) {
        this.process = process;
        this.port = port;
    }

    /// Creates the certificate that `open` needs.
    public static void prepare(Path directory) throws Exception {
        PemFiles files = PemFiles.make(directory, "lab");
        Files.writeString(
                directory.resolve("lab.pem"), Files.readString(files.certificate()) + Files.readString(files.key()));
    }

    /// @param directory the directory for the proxy's files
    /// @param upstreamPort the loopback port on which Carrel listens
    public static ReverseProxyProcess open(Kind kind, Path directory, int upstreamPort) throws Exception {
        int port = FreePort.next();
        String block = block(kind)
                .replace("127.0.0.1:8080", "127.0.0.1:" + upstreamPort)
                .replace("/etc/ssl/", directory + "/")
                .replace("r.lab.example", "localhost")
                .replace("r-content.example", "localhost");
        Path output = directory.resolve("output");
        ProcessBuilder command = new ProcessBuilder(kind.command(directory, port, block))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        command.environment().put("HOME", directory.toString());
        ReverseProxyProcess proxy = new ReverseProxyProcess(command.start(), port);
        Await.until(kind + " listens", () -> {
            if (proxy.process.isAlive()) return proxy.isListening();
            throw new AssertionError(kind + " ended: " + read(output));
        });
        return proxy;
    }

    private static String block(Kind kind) throws IOException {
        String start = "\n```" + kind.name().toLowerCase(Locale.ROOT) + "\n";
        String guide = Files.readString(GUIDE);
        int from = guide.indexOf(start) + start.length();
        if (from < start.length()) throw new AssertionError(GUIDE + " has no block for " + kind);
        return guide.substring(from, guide.indexOf("\n```", from) + 1);
    }

    private static String read(Path output) {
        try {
            return Files.readString(output);
        } catch (IOException gone) {
            return gone.toString();
        }
    }

    private boolean isListening() {
        try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return probe.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    public InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    @Override
    public void close() throws InterruptedException {
        List<ProcessHandle> workers = process.descendants().toList();
        process.destroy();
        if (!process.waitFor(10, TimeUnit.SECONDS)) process.destroyForcibly().waitFor();
        workers.forEach(ProcessHandle::destroyForcibly);
    }
}
