package org.carrel.session.agent.state;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.carrel.base.Digests;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.Selection;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.AppImages;
import org.carrel.launch.LaunchException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores a digest of the settings and packages with which a session was launched. Unlike `AppFingerprint`, the
/// digest does not change when Carrel is upgraded or when a course scales the app's reservation.
public record LaunchSettingsFile(AgentContext agentContext, SessionId id) {
    private static final Logger log = LoggerFactory.getLogger(LaunchSettingsFile.class);
    private static final String NAME = "settings";

    public void write(App app) throws IOException, LaunchException {
        Files.write(path(), digest(app));
    }

    /// Returns whether a new session would differ from this one, or false if that is unknown.
    public boolean differsFrom(App current, Selection chosen) {
        if (current.choices().validationError(chosen).isPresent()) return true;
        try {
            return !Arrays.equals(Files.readAllBytes(path()), digest(current.withSelection(chosen)));
        } catch (IOException | LaunchException e) {
            log.debug("could not compare a session's settings session={} cause={}", id, e.toString());
            return false;
        }
    }

    private Path path() {
        return agentContext.journal().directory(id).resolve(NAME);
    }

    /// The environment variables include the directories of the app's packages.
    private byte[] digest(App app) throws LaunchException {
        List<Object> settings = List.of(
                app.command(),
                new TreeMap<>(app.environment()),
                app.directory(),
                app.limits().memoryBytes(),
                app.launching().cpuLimit(),
                app.launching().published().map(Published::release),
                app.launching().container().map(it -> List.of(it.image(), it.volumes(), it.network())),
                agentContext.launcher(app).capability(AppImages.class).flatMap(it -> it.contentVersion(app)));
        return Digests.sha256(settings.toString());
    }
}
