package org.carrel.feature.publishing.model;

import java.util.Optional;

/// One package of a release, or all of a Python environment.
/// @param key     stands for all that its files depend on: who would install the same takes these
/// @param archive whose top entries lie in the release's library; empty: it is the machine's own
public record InstalledPackage(String name, String version, Digest key, Optional<Digest> archive) {}
