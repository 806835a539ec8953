package org.carrel.launch.root.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.child.ChildProgram;

/// Runs nft(8) on tables of the family `inet`, which covers IPv4 and IPv6.
final class Nftables {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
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
        List<String> command =
                Stream.concat(Stream.of(program()), Stream.of(arguments)).toList();
        // The cleanup after an interrupted start must still update the rules.
        boolean wasInterrupted = Thread.interrupted();
        try {
            ChildProgram.Result nft = ChildProgram.isolated(command)
                    .input(input)
                    .mergeErrors()
                    .maxOutputBytes(MAX_OUTPUT_BYTES)
                    .runAsIo(TIMEOUT);
            if (nft.status() == 0) return nft.output();
            throw new IOException(
                    "nft failed (" + nft.output().lines().findFirst().orElse("no output")
                            + "); Carrel needs the capability CAP_NET_ADMIN, and a kernel with nftables and conntrack labels");
        } finally {
            if (wasInterrupted) Thread.currentThread().interrupt();
        }
    }

    private static String program() throws IOException {
        return Stream.of(ChildProgram.SYSTEM_PATH.split(":"))
                .map(directory -> Path.of(directory, "nft"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new IOException("the program nft is missing; install the package nftables"))
                .toString();
    }
}
