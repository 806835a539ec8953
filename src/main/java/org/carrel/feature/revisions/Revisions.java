package org.carrel.feature.revisions;

import java.io.IOException;
import java.io.InputStream;
import org.carrel.domain.Digest;
import org.carrel.feature.revisions.ContentStore.Part;

/// The operations behind [RevisionResources].
interface Revisions {
    /// The result of an [ApplyRequest].
    sealed interface Outcome {}

    record Applied(SignedManifest revision) implements Outcome {}

    /// @param status an HTTP status
    record Refused(int status, String reason) implements Outcome {}

    RevisionOverview overview();

    Outcome apply(ApplyRequest request) throws IOException, InterruptedException;

    Digest upload(Part part, InputStream file) throws IOException;

    /// Returns a piece of a file, which is first downloaded from another node if necessary.
    byte[] piece(Part part, Digest digest, long offset) throws IOException, InterruptedException;
}
