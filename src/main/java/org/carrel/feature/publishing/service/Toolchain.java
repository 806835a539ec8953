package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.carrel.domain.kind.KindId;
import org.carrel.feature.publishing.model.InstalledPackage;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.model.Requirements;

/// What R, Python and the kinds of published apps need: all that the rest of publishing doesn't know.
public interface Toolchain {
    /// @param manifest the bytes of a bundle's `manifest.json`
    /// @throws PublishRefusal where no machine could make sense of it
    Requirements inspect(byte[] manifest) throws PublishRefusal;

    /// Why this machine can't build that, with what it has instead. May block for a moment.
    Optional<String> objection(Requirements requirements) throws InterruptedException;

    /// Installs what a bundle needs, and renders it where it is a document. Publishers' code runs under users of its
    /// own.
    /// Leaves nothing running, however it ends.
    /// @throws PublishRefusal what the publisher must know: the cause, and the next step
    Release build(BuildSite site) throws PublishRefusal, IOException, InterruptedException;

    /// Why what was built, perhaps elsewhere, doesn't run on this machine. May block for a moment.
    Optional<String> obstacle(Release release, List<InstalledPackage> packages) throws InterruptedException;

    /// How a session of it starts. Quick, and the files need not be there yet.
    Command command(Release release, Path app, Path library);

    /// Nobody but the session's user sees its directory and environment; everybody sees the words.
    /// @param words       as `App.command`
    /// @param memoryBytes what it is counted with at most, where it runs no publisher's code
    record Command(KindId kind, List<String> words, Map<String, String> environment, OptionalLong memoryBytes) {}
}
