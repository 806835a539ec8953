package org.carrel.support;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs a real OpenID Connect provider, npm's `oidc-provider`, in a child process until this object is closed. The npm
/// packages are cached in `target/oidc`.
public final class OidcServer implements AutoCloseable {
    private static final Path SOURCES = Path.of("src/test/oidc");
    private static final Path INSTALLED = Path.of("target/oidc");

    private final Process process;

    private OidcServer(Process process) {
        this.process = process;
    }

    /// @param portal the portal URL to which the provider redirects browsers
    public static OidcServer open(int port, String portal) throws Exception {
        install();
        Process process = new ProcessBuilder(
                        "node", INSTALLED.resolve("provider.mjs").toString(), Integer.toString(port), portal)
                .redirectError(INSTALLED.resolve("provider.log").toFile())
                .start();
        OidcServer server = new OidcServer(process);
        String output = process.inputReader().readLine();
        if (!"ready".equals(output)) throw new AssertionError("the provider doesn't start: " + output);
        return server;
    }

    private static synchronized void install() throws Exception {
        Files.createDirectories(INSTALLED);
        Path lock = INSTALLED.resolve("package-lock.json");
        boolean isInstalled = Files.exists(INSTALLED.resolve("node_modules/oidc-provider"))
                && Files.exists(lock)
                && Files.mismatch(lock, SOURCES.resolve("package-lock.json")) < 0;
        for (String name : List.of("package.json", "package-lock.json", "provider.mjs"))
            Files.copy(SOURCES.resolve(name), INSTALLED.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        if (isInstalled) return;
        Process npm = new ProcessBuilder("npm", "ci", "--no-audit", "--no-fund", "--loglevel=error")
                .directory(INSTALLED.toFile())
                .redirectErrorStream(true)
                .start();
        try (InputStream output = npm.getInputStream()) {
            String all = new String(output.readAllBytes(), StandardCharsets.UTF_8);
            if (!npm.waitFor(2, TimeUnit.MINUTES) || npm.exitValue() != 0) throw new AssertionError("npm ci: " + all);
        }
    }

    @Override
    public void close() throws IOException {
        process.destroy();
    }
}
