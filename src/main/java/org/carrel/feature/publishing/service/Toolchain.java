package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.carrel.domain.kind.KindId;
import org.carrel.feature.publishing.api.Language;
import org.carrel.feature.publishing.model.InstalledPackage;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.model.Requirements;

/// Builds published apps and provides the commands that run them. All logic that is specific to R, Python or a
/// framework is behind this interface.
public interface Toolchain {
    /// @param manifest the content of a bundle's `manifest.json`
    /// @throws PublishRefusal if the manifest is invalid, so that no node could build the bundle
    Requirements inspect(byte[] manifest) throws PublishRefusal;

    /// Returns the installed versions of `r`, `python` or `quarto`. The call may block briefly.
    List<String> toolVersions(String tool) throws InterruptedException;

    boolean isPin(byte[] manifest) throws PublishRefusal;

    /// Checks whether this node meets the requirements. If not, returns a message that gives the reason and lists
    /// the installed versions. The call may block briefly.
    Optional<String> buildProblem(Requirements requirements) throws InterruptedException;

    /// Installs a bundle's dependencies, and renders the bundle if it is a document. The publisher's code runs as
    /// separate system users. No process is left running, whatever the outcome.
    /// @throws PublishRefusal with the cause of a failure and what the publisher should do
    Release build(BuildContext context) throws PublishRefusal, IOException, InterruptedException;

    /// Like `buildProblem`, for `buildEnvironment`.
    Optional<String> environmentProblem(Language language, Optional<String> version) throws InterruptedException;

    /// Like `build`, for a bundle that contains only the language's list of packages.
    /// @param version the version of the language, or empty for this node's default version
    Release buildEnvironment(BuildContext context, Language language, Optional<String> version)
            throws PublishRefusal, IOException, InterruptedException;

    /// Returns the reason why the release cannot run on this node, or empty if it can. Another node may have built
    /// the release. The call may block briefly.
    Optional<String> runProblem(Release release, List<InstalledPackage> packages) throws InterruptedException;

    /// Returns the command that starts a session of the release. The call is fast, and the files need not exist
    /// yet.
    Command command(Release release, Path app, Path library);

    /// The command for a session. Its arguments are visible to all local users, whereas its directory and
    /// environment are private.
    /// @param arguments the program and its arguments, as in `App.command`
    /// @param memoryBytes the maximum memory to reserve, present only if the session runs none of the publisher's
    ///     code
    record Command(KindId kind, List<String> arguments, Map<String, String> environment, OptionalLong memoryBytes) {}
}
