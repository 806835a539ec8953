package org.carrel.feature.revisions;

import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.api.RevisionStatus;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.json.Json;
import org.carrel.domain.Digest;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.revisions.ContentStore.Part;
import org.carrel.support.TestRequest;
import org.carrel.web.rest.Route;

/// Gives fixed responses, for the tests of the REST API.
public final class FakeRevisions implements Revisions {
    private static final Digest FILE = ArchiveStore.digest("file");
    private static final SignedManifest FIRST = new SignedManifest(
            Json.text(new RevisionManifest(
                    1, "", "n1", "n1", Instant.EPOCH, Optional.empty(), Optional.empty(), List.of())),
            "signature");

    public static List<Route> routes(Audit audit) {
        return new RevisionResources(Optional.of(new FakeRevisions()), new NodeName("n1"), audit).routes();
    }

    /// Returns a request that the route accepts.
    public static TestRequest sampleRequest(Route route) {
        TestRequest request = TestRequest.of(
                        route.method(),
                        route.path().text().replace("{part}", "shared").replace("{digest}", FILE.value()))
                .as("root", "admin");
        request = request.by(request.principal().orElseThrow(), AuthMethod.LOCAL);
        return route.fileMediaType().isPresent()
                ? request.body(RevisionResources.FILE_TYPE, "file")
                : request.json("{\"parent\":\"\"}");
    }

    @Override
    public RevisionOverview overview() {
        return new RevisionOverview(
                new RevisionHistory(List.of(FIRST)),
                List.of(new RevisionStatus("n1", RevisionStatus.ACTIVE, 1, null, List.of())),
                null);
    }

    @Override
    public Outcome apply(ApplyRequest request) {
        return new Applied(FIRST);
    }

    @Override
    public Digest upload(Part part, InputStream file) {
        return FILE;
    }

    @Override
    public byte[] piece(Part part, Digest digest, long offset) {
        return new byte[] {1};
    }
}
