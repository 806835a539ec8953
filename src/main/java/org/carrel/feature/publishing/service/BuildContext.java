package org.carrel.feature.publishing.service;

import java.time.Instant;
import java.util.Map;
import org.carrel.domain.app.SecretValue;
import org.carrel.feature.publishing.model.Digest;

/// The inputs of one build. Knowing a path in `files` gives access to it, so such paths must not appear in logs or
/// command-line arguments.
/// @param bundle the bundle's archive; see `ReleaseFiles.tree`
/// @param secrets the app's secrets, which may be used for rendering but never for results that other apps can get from
///     the cache
/// @param deadline the time by which the build must finish
public record BuildContext(
        Digest bundle, Map<String, SecretValue> secrets, Instant deadline, ReleaseFiles files, BuildLog log) {}
