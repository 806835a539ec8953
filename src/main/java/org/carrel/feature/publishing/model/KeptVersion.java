package org.carrel.feature.publishing.model;

import java.util.Optional;

/// A copy of a pin's version that outlasts the version's entry in the [AppRecord].
/// @param activation a deployment that made the version live, which entitles the audience to read the version
public record KeptVersion(AppVersion version, Deployment activation) {
    /// Returns a copy of the version, if it is a pin and has been live.
    public static Optional<KeptVersion> of(VersionHistory history, AppVersion version) {
        return history.activation(version).filter(_ -> version.isPin()).map(it -> new KeptVersion(version, it));
    }

    KeptVersion merged(KeptVersion other) {
        int order = Deployment.NEWEST_FIRST.compare(activation, other.activation);
        Deployment older = order > 0 ? activation : other.activation;
        return new KeptVersion(version.merged(other.version), order == 0 ? activation.merged(older) : older);
    }
}
