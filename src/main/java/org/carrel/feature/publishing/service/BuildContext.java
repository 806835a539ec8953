package org.carrel.feature.publishing.service;

import java.time.Instant;
import java.util.Map;
import org.carrel.domain.Digest;
import org.carrel.domain.app.SecretValue;
import org.carrel.session.agent.background.BackgroundQueue;

/// The inputs of one build. Any local user who knows a path from `files` can read the files at that path. Such paths
/// must therefore not appear in logs or command-line arguments.
/// @param bundle the bundle's archive; see `ReleaseFiles.tree`
/// @param secrets the app's secrets. Rendering may use them. A step whose result is cached for other apps must not use
///     them
/// @param deadline the time by which the build must finish
/// @param turn counts the memory of the build's processes
public record BuildContext(
        Digest bundle,
        Map<String, SecretValue> secrets,
        Instant deadline,
        ReleaseFiles files,
        BuildLog log,
        BackgroundQueue.Turn turn) {
    public BuildContext withSecrets(Map<String, SecretValue> next) {
        return new BuildContext(bundle, next, deadline, files, log, turn);
    }

    BuildContext withDeadline(Instant next) {
        return new BuildContext(bundle, secrets, next, files, log, turn);
    }
}
