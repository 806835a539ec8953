package org.carrel.launch.root;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Runs nft(8) on tables of the family `inet`, which covers IPv4 and IPv6.
final class Nftables {
    private static final int TIMEOUT_SECONDS = 5;
    private static final int MAX_OUTPUT_BYTES = 1 << 20;
    private static final String TABLE_LINE = "table inet ";

    private Nftables() {}

    /// Runs the script as one transaction.
    static void load(String script) throws IOException {
        run(script, "--file", "-");
    }

    /// Lets the kernel validate the script, and changes nothing.
    static void check(String script) throws IOException {
        run(script, "--check", "--file", "-");
    }

    static List<String> tables() throws IOException {
        return run("", "list", "tables")
                .lines()
                .filter(line -> line.startsWith(TABLE_LINE))
                .map(line -> line.substring(TABLE_LINE.length()))
                .toList();
    }

    /// Lists a chain's rules, or returns empty if the chain does not exist or cannot be read.
    static Optional<String> chain(String table, String chain) {
        try {
            return Optional.of(run("", "list", "chain", "inet", table, chain));
        } catch (IOException missing) {
            return Optional.empty();
        }
    }

    private static String run(String input, String... arguments) throws IOException {
        Process nft = SystemCommands.builder(Stream.concat(Stream.of(program()), Stream.of(arguments))
                        .toList())
                .redirectErrorStream(true)
                .start();
        var status = nft.onExit()
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenApply(Process::exitValue)
                .exceptionally(_ -> {
                    nft.toHandle().destroyForcibly();
                    return -1;
                });
        try (OutputStream in = nft.getOutputStream()) {
            in.write(input.getBytes(StandardCharsets.UTF_8));
        } catch (IOException exitedEarly) {
            // The output has the reason.
        }
        try (InputStream out = nft.getInputStream()) {
            String output = new String(out.readNBytes(MAX_OUTPUT_BYTES), StandardCharsets.UTF_8);
            if (status.join() == 0) return output;
            if (status.join() < 0) throw new IOException("nft did not finish within " + TIMEOUT_SECONDS + " seconds");
            throw new IOException("nft failed (" + output.lines().findFirst().orElse("no output")
                    + "); Carrel needs the capability CAP_NET_ADMIN, and a kernel with nftables and conntrack labels");
        }
    }

    private static String program() throws IOException {
        return Stream.of(Spawn.PATH.split(":"))
                .map(directory -> Path.of(directory, "nft"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new IOException("the program nft is missing; install the package nftables"))
                .toString();
    }
}
