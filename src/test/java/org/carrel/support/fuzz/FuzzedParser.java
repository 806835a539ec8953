package org.carrel.support.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.cluster.trust.CertificateFuzzTarget;
import org.carrel.feature.backup.age.AgeFuzzTarget;
import org.carrel.feature.backup.service.ArchiveFuzzTarget;
import org.carrel.feature.fronts.service.QapFuzzTarget;
import org.carrel.feature.fronts.tunnel.WebSocketFuzzTarget;
import org.carrel.feature.users.roster.RosterFuzzTarget;
import org.carrel.gateway.http1.Http1FuzzTarget;
import org.carrel.gateway.http2.Http2FuzzTarget;
import org.carrel.launch.protocol.StarterFuzzTarget;
import org.carrel.support.Allocations;

/// The formats that Carrel parses itself. This class is also Jazzer's entry point.
public enum FuzzedParser {
    HTTP1(Http1FuzzTarget::new),
    HTTP2(Http2FuzzTarget::new),
    WEBSOCKET(WebSocketFuzzTarget::new),
    QAP(QapFuzzTarget::new),
    STARTER(StarterFuzzTarget::new),
    AGE(AgeFuzzTarget::new),
    ARCHIVE(ArchiveFuzzTarget::new),
    ROSTER(RosterFuzzTarget::new),
    CERTIFICATE(CertificateFuzzTarget::new);

    /// Inputs have a few kilobytes, so a parser that exceeds this limit probably trusts a declared length.
    private static final long MAX_ALLOCATED_BYTES = 32 << 20;

    private final Supplier<FuzzTarget> target;

    FuzzedParser(Supplier<FuzzTarget> target) {
        this.target = target;
    }

    static FuzzedParser of(String id) {
        return valueOf(id.toUpperCase(Locale.ROOT));
    }

    String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    List<byte[]> seeds() throws Exception {
        return target.get().seeds();
    }

    /// Returns the files with inputs that once revealed a fault.
    List<Path> regressions() throws IOException {
        Path directory = Path.of("src/test/resources/fuzz", id());
        if (!Files.exists(directory)) return List.of();
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    /// @return whether the parser accepted the input
    boolean run(byte[] input) throws Exception {
        long before = Allocations.soFar();
        boolean isAccepted = target.get().run(input);
        // The first run may have loaded classes, so a high count is measured again.
        if (Allocations.soFar() - before > MAX_ALLOCATED_BYTES)
            assertThat(Allocations.of(() -> target.get().run(input)))
                    .as("allocated bytes")
                    .isLessThan(MAX_ALLOCATED_BYTES);
        return isAccepted;
    }

    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        of(System.getProperty("carrel.parser")).run(input);
    }
}
