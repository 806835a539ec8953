package org.carrel.e2e.faults;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/// Ensures that each fault meets a sleeping session. Most of the scenario's apps sleep within seconds, so the
/// random actions and the other checks meet sleeping sessions too.
final class SleepingSessions {
    static final boolean IS_ENABLED = Boolean.parseBoolean(System.getProperty("carrel.sleep", "true"));
    /// Ends the settings of an app that sleeps.
    static final String SETTING = IS_ENABLED ? ", sleep: 5s" : "";

    private final Folders folders;
    private String asleepSince = "";

    SleepingSessions(Folders folders) {
        this.folders = folders;
    }

    /// Reports the observer's session on the node until it is asleep.
    List<String> awakeOn(Gateway node) throws Exception {
        if (!IS_ENABLED) return List.of();
        JsonNode session = folders.sessionOn(node).show();
        asleepSince = session.path("asleepSince").asText();
        return asleepSince.isEmpty() ? List.of("a session on " + node + " does not sleep\n" + session) : List.of();
    }

    /// Sends input to the same session, and reports it until it has woken. It may soon fall asleep again.
    List<String> stillAsleepOn(Gateway node) throws Exception {
        if (asleepSince.isEmpty()) return List.of();
        AppSession sleeper = folders.sessionOn(node);
        sleeper.sendInput();
        JsonNode session = sleeper.show();
        boolean hasWoken = session.get("state").asText().equals("ready")
                && !session.path("asleepSince").asText().equals(asleepSince);
        return hasWoken ? List.of() : List.of("the session " + sleeper.id() + " does not wake\n" + session);
    }
}
