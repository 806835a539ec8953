package org.carrel.cluster.content;

import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;
import org.carrel.domain.Digest;

/// A part of Carrel that needs content on this node. See [SharedContent#add].
public interface ContentUser {
    /// Returns everything that must not be deleted. Any thread may call this method. If it throws, nothing is deleted.
    Collection<Digest> needed() throws IOException;

    /// Returns the part of [#needed] to download in the background. The user is asked again after downloads, so one
    /// file can list further files.
    default Collection<Digest> wanted() throws IOException {
        return needed();
    }

    /// Returns the name of the node to ask first.
    default Optional<String> origin() {
        return Optional.empty();
    }

    /// Puts the stored content to use. This runs on the user's own thread, after a change and after downloads.
    /// @return false to run again soon, even if no content arrives
    default boolean install() throws IOException, InterruptedException {
        return true;
    }

    /// Deletes the user's own unused files, before each cleanup of the content.
    default void cleanUp(Instant now) throws IOException {}
}
