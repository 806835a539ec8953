package org.carrel.web.rest;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.carrel.feature.backup.service.BackupService;

/// A backup service whose backup consists of a single chunk.
final class StubBackupService implements BackupService {
    @Override
    public Content content() {
        throw new AssertionError();
    }

    @Override
    public String open(String part) {
        return "b1";
    }

    @Override
    public Piece piece(String opened, long number) throws IOException {
        if (!opened.equals("b1") || number != 0) throw new IOException("begin anew");
        return new Piece("all".getBytes(StandardCharsets.UTF_8), true, "", List.of("nothing of n2 is in it"));
    }
}
