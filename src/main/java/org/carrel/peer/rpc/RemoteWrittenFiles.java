package org.carrel.peer.rpc;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.carrel.api.WrittenFilesInfo.Report;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.WrittenFiles;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;

/// Fetches the files that another node's sessions wrote, and defines the messages for these calls.
record RemoteWrittenFiles(RemoteNode node) implements WrittenFiles {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @RequiredFields
    record ReportsRequest(String app, Instant before) {}

    @RequiredFields
    record Reports(List<Report> reports) {}

    @RequiredFields
    record PieceRequest(String app, String session, long offset) {}

    @RequiredFields
    record Piece(byte[] bytes) {}

    @RequiredFields
    record ChangesRequest(String app) {}

    @RequiredFields
    record Changes(List<String> paths) {}

    List<String> changedOriginals(AppId app) throws IOException, InterruptedException {
        return node.call(NodeCalls.CHANGED_ORIGINALS, new ChangesRequest(app.value()), TIMEOUT)
                .paths();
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
