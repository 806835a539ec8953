package org.carrel.cluster.rpc;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.carrel.domain.session.SessionId;
import org.carrel.session.WrittenFiles;
import org.carrel.web.api.WrittenFilesInfo.Report;

/// Fetches the files that another node's sessions wrote, and defines the messages for these calls.
record RemoteWrittenFiles(RemoteNode node) implements WrittenFiles {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    record ReportsRequest(String app, Instant before) {
        ReportsRequest {
            NodeMessageCodec.requireField(app, "app");
            NodeMessageCodec.requireField(before, "before");
        }
    }

    record Reports(List<Report> reports) {
        Reports {
            NodeMessageCodec.requireField(reports, "reports");
        }
    }

    record PieceRequest(String app, String session, long offset) {
        PieceRequest {
            NodeMessageCodec.requireField(app, "app");
            NodeMessageCodec.requireField(session, "session");
        }
    }

    record Piece(byte[] bytes) {
        Piece {
            NodeMessageCodec.requireField(bytes, "bytes");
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
