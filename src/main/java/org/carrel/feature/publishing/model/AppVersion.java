package org.carrel.feature.publishing.model;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import org.carrel.domain.Digest;
import org.carrel.domain.user.UserId;

/// An uploaded version of a published app.
/// @param id the bundle ID that clients use. See [VersionIds]
/// @param number the version number that users see, starting at 1
/// @param bundle the digest of the uploaded archive
/// @param release the build result, once the version has been built and has started successfully
public record AppVersion(
        int id,
        int number,
        UserId by,
        Instant at,
        Digest bundle,
        long bytes,
        Requirements requirements,
        Optional<Release> release) {

    /// The name prefix of sessions that preview a specific version instead of the live version.
    public static final String PREVIEW_PREFIX = "version-";

    static final Comparator<AppVersion> NEWEST_FIRST = Comparator.comparingInt(AppVersion::number)
            .thenComparingInt(AppVersion::id)
            .reversed();

    /// Returns the name of the session in which owners preview this version.
    public String previewName() {
        return PREVIEW_PREFIX + number;
    }

    @JsonIgnore
    public boolean isPin() {
        return release.filter(it -> it.runtime().containsKey(Release.PIN)).isPresent();
    }

    AppVersion built(Release made) {
        return release.isPresent()
                ? this
                : new AppVersion(id, number, by, at, bundle, bytes, requirements, Optional.of(made));
    }

    AppVersion numberedAtLeast(int minNumber) {
        return new AppVersion(id, Math.max(number, minNumber), by, at, bundle, bytes, requirements, release);
    }

    /// Merges two records of the same version. If concurrent builds produced different releases, every node picks
    /// the same one.
    AppVersion merged(AppVersion other) {
        boolean wins = release.map(Release::name)
                        .orElse("")
                        .compareTo(other.release.map(Release::name).orElse(""))
                >= 0;
        return wins ? numberedAtLeast(other.number) : other.numberedAtLeast(number);
    }

    /// Returns what the version is to a reader, regardless of its framework.
    public String type() {
        String mode = requirements.mode();
        if (isPin()) return "pin";
        if (mode.endsWith("api")) return "api";
        if (requirements.canRunAgain()) return mode.endsWith("script") ? "script" : "report";
        return mode.equals("static") ? "page" : "app";
    }
}
