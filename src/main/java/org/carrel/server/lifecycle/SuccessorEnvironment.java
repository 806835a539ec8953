package org.carrel.server.lifecycle;

import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.carrel.base.http.client.ProxyVariables;
import org.carrel.cluster.view.MinimumVersion;

/// Decides which environment variables the new process of a hot restart gets.
public final class SuccessorEnvironment {
    /// Leaves out the variables of clients and of sessions, such as `CARREL_TOKEN_FILE`.
    private static final Pattern SETTING =
            Pattern.compile("CARREL_(?!(TOKEN|URL|SESSION)(_|$)).*|XDG_.*|NOTIFY_SOCKET");

    private SuccessorEnvironment() {}

    /// Returns the variables that a running process reports to `carrel upgrade`.
    static Map<String, String> settingsIn(Map<String, String> environment) {
        Map<String, String> settings = new TreeMap<>(environment);
        settings.keySet().removeIf(name -> !SETTING.matcher(name).matches());
        settings.putAll(ProxyVariables.of(environment).withoutPasswords().values());
        return settings;
    }

    /// Replaces the settings in the upgrade command's environment with those of the running process.
    public static void apply(Map<String, String> environment, Map<String, String> reported, String runningVersion) {
        environment.keySet().removeIf(name -> name.startsWith("CARREL_") && !isKept(name, runningVersion));
        // A reload of the service brings the current proxy variables, but sudo removes them.
        Map<String, String> inherited = new TreeMap<>(reported);
        if (!ProxyVariables.of(environment).values().isEmpty())
            inherited.keySet().removeAll(ProxyVariables.of(reported).values().keySet());
        environment.putAll(inherited);
    }

    private static boolean isKept(String name, String runningVersion) {
        // The new version's launcher script selects its own JDK.
        if (name.startsWith("CARREL_JAVA") || name.startsWith("CARREL_MAVEN")) return true;
        // COMPAT(0.10.0): Older versions do not report these settings, but a reload of the service has the service's
        // variables.
        return name.startsWith("CARREL_SESSIONS_") && !MinimumVersion.V0_11.isMetBy(runningVersion);
    }
}
