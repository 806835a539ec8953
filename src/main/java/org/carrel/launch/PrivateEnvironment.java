package org.carrel.launch;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.carrel.domain.app.ContentKey;
import org.carrel.domain.app.SecretValue;

/// Hides a workload's environment variables and working directory from other users of the machine.
///
/// Normally, Carrel passes these values as arguments to wrapper programs, and anyone can read arguments in /proc. This
/// class moves the values into files that only the session's user can read. Once the process runs, only its user and
/// root can read its environment (proc(5)).
public final class PrivateEnvironment {
    private static final String SCRIPT = "start";
    /// The maximum number of characters in one file of environment variables. A launcher accepts at most 64 KiB per
    /// file. Shell quoting can make the variables four times as long, so they may need several files.
    private static final int MAX_FILE_LENGTH = 60 * 1024;

    private PrivateEnvironment() {}

    /// @param secrets additional variables. Variables with the same name in the specification take precedence
    /// @param sessionDirectory the session's directory; see `LocalLauncher.directory`
    public static LaunchSpec wrap(LaunchSpec spec, Map<String, SecretValue> secrets, Path sessionDirectory) {
        Map<String, String> variables = new TreeMap<>();
        secrets.forEach((name, secret) -> variables.put(name, secret.value()));
        variables.putAll(spec.environment());
        variables.putAll(ContentKey.proxyExemption(variables));
        StringBuilder settings = new StringBuilder();
        if (!spec.directory().isEmpty())
            settings.append("cd ").append(quoted(spec.directory())).append(" || exit 98\n");
        variables.forEach((name, value) ->
                settings.append("export ").append(quoted(name + "=" + value)).append('\n'));
        Map<String, String> files = new HashMap<>(spec.files());
        List<String> parts = new ArrayList<>();
        for (int at = 0; at < settings.length(); ) {
            int end = Math.min(at + MAX_FILE_LENGTH, settings.length());
            if (Character.isHighSurrogate(settings.charAt(end - 1))) end--;
            String name = "variables." + parts.size();
            files.put(name, settings.substring(at, end));
            parts.add(quoted(sessionDirectory.resolve(name).toString()));
            at = end;
        }
        files.put(SCRIPT, "eval \"$(cat /dev/null " + String.join(" ", parts) + ")\"\nunset OLDPWD\nexec \"$@\"\n");
        List<String> argv = new ArrayList<>(
                List.of("/bin/sh", sessionDirectory.resolve(SCRIPT).toString()));
        argv.addAll(spec.argv());
        return new LaunchSpec(
                spec.id(),
                spec.user(),
                argv,
                Map.of(),
                "",
                spec.endpoint(),
                files,
                spec.limits(),
                spec.account(),
                spec.port(),
                spec.container(),
                spec.keepsFiles(),
                spec.labels(),
                spec.gpus(),
                spec.engine());
    }

    /// Quotes a string for the shell. Source: POSIX, "Shell Command Language", 2.2.2.
    private static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
