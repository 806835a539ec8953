package org.carrel.feature.publishing.service;

import java.time.Instant;
import java.util.Map;
import org.carrel.domain.app.SecretValue;
import org.carrel.feature.publishing.model.Digest;

/// What a build works with. Paths into `files` are secrets of a kind: none belongs in a log or among a command's words.
/// @param bundle   its archive; see `ReleaseFiles.tree`
/// @param secrets  of the app: for what is rendered, never for what others may get from the cache
/// @param deadline by which it must be over
public record BuildSite(
        Digest bundle, Map<String, SecretValue> secrets, Instant deadline, ReleaseFiles files, BuildLog log) {}
