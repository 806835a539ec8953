package org.carrel.feature.publishing.model;

import java.time.Instant;
import java.util.regex.Pattern;
import org.carrel.domain.Digest;

/// The files that a successful run of a document or script has produced.
/// @param run the run's ID
/// @param at when the run ended
public record Output(String run, Instant at, AppVersion version, Digest files) {
    /// Matches the names of the sessions that show one specific output.
    public static final Pattern SESSION_NAME = Pattern.compile("output-[a-z][0-9]+");

    public String sessionName() {
        return sessionNameOf(run);
    }

    public static String sessionNameOf(String run) {
        return "output-" + run;
    }

    /// Returns the version's release with this output in place of the pages from the build.
    public Release release() {
        return version.release().orElseThrow().withFiles(files);
    }

    public boolean isOfLiveVersion(PublishedApp app) {
        return app.history().live().filter(live -> live.id() == version.id()).isPresent();
    }
}
