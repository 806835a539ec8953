package org.carrel.cluster.rpc;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.carrel.web.api.WrittenFilesInfo.Report;
import org.carrel.domain.session.SessionId;
import org.carrel.session.WrittenFiles;

/// The files that another node's sessions wrote, and the messages that ask for them.
record RemoteWrittenFiles(RemoteNode node) implements WrittenFiles {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    record ReportsRequest(String app, Instant before) {
        ReportsRequest {
            Wire.must(app, "app");
            Wire.must(before, "before");
        }
    }

    record Reports(List<Report> reports) {
        Reports {
            Wire.must(reports, "reports");
        }
    }

    record PieceRequest(String app, String session, long offset) {
        PieceRequest {
            Wire.must(app, "app");
            Wire.must(session, "session");
        }
    }

    record Piece(byte[] bytes) {
        Piece {
            Wire.must(bytes, "bytes");
        }
    }

    @Override
    public List<Report> reports(String app, Instant before) throws IOException, InterruptedException {
        return node.call(NodeCalls.WRITTEN_FILES, new ReportsRequest(app, before), TIMEOUT)
                .reports();
    }

    @Override
    public byte[] piece(String app, SessionId session, long offset) throws IOException, InterruptedException {
        return node.call(NodeCalls.WRITTEN_PIECE, new PieceRequest(app, session.value(), offset), TIMEOUT)
                .bytes();
    }
}
