package org.carrel.feature.publishing.content;

import java.util.Arrays;
import org.carrel.base.Digests;
import org.carrel.domain.session.SessionId;

/// Derives the IDs in the URLs of documents. These IDs are in bookmarks, so the derivation must never change.
///
/// The first 50 bits identify the item, and the other 30 bits select its live version, a preview or an output. Carrel
/// chooses each GUID at random, so a publisher cannot aim at another item's ID.
final class DocumentIds {
    private static final int PREFIX_LENGTH = 10;
    private static final int ID_BYTES = 10;

    private DocumentIds() {}

    static SessionId ofLive(String guid) {
        return hash(guid);
    }

    /// Uses the version's ID, because its number can change after a network partition.
    static SessionId ofPreview(String guid, int versionId) {
        return within(guid, "/version/" + versionId);
    }

    static SessionId ofOutput(String guid, String run) {
        return within(guid, "/output/" + run);
    }

    /// Returns the part that all IDs of one item share.
    static String prefix(SessionId id) {
        return id.value().substring(0, PREFIX_LENGTH);
    }

    private static SessionId within(String guid, String selector) {
        return new SessionId(
                prefix(ofLive(guid)) + hash(guid + selector).value().substring(PREFIX_LENGTH));
    }

    private static SessionId hash(String text) {
        return SessionId.of(Arrays.copyOf(Digests.sha256(text), ID_BYTES));
    }
}
