package org.carrel.feature.publishing.model;

import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.user.UserId;

/// One upload.
/// @param id      what clients call it, as a bundle; drawn by lot, since several gateways take uploads at once
/// @param number  what people call it, from 1
/// @param bundle  the archive as it came
/// @param release once it was built and has started
public record AppVersion(
        int id,
        int number,
        UserId by,
        Instant at,
        Digest bundle,
        long bytes,
        Requirements requirements,
        Optional<Release> release) {

    /// how the name of a session begins that shows one version, whichever is live
    public static final String PREVIEW = "version-";

    /// of a session in which its owners try it
    public String previewName() {
        return PREVIEW + number;
    }

    AppVersion built(Release made) {
        return release.isPresent()
                ? this
                : new AppVersion(id, number, by, at, bundle, bytes, requirements, Optional.of(made));
    }

    AppVersion numberedAtLeast(int least) {
        return new AppVersion(id, Math.max(number, least), by, at, bundle, bytes, requirements, release);
    }

    /// Of two builds at once the same one holds everywhere.
    AppVersion merged(AppVersion other) {
        boolean holds = release.map(Release::name)
                        .orElse("")
                        .compareTo(other.release.map(Release::name).orElse(""))
                >= 0;
        return holds ? numberedAtLeast(other.number) : other.numberedAtLeast(number);
    }
}
