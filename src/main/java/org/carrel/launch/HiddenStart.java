package org.carrel.launch;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.carrel.domain.app.SecretValue;

/// A start of which other users of the machine see the command's words and nothing else. Environment and directory are
/// among the words of the programs that lead to a workload, and so in /proc for all; here they come in files that only
/// its user can read. The environment of a running process is its own user's to read, and root's (proc(5)).
public final class HiddenStart {
    private static final String SCRIPT = "start";
    /// characters of one file: quoting may make a text four times as long, and a launcher takes 64 Ki
    private static final int FILE_MOST = 60 * 1024;

    private HiddenStart() {}

    /// @param secrets more variables; where the spec names the same, its own hold
    /// @param box     as `Launcher.directory`
    public static LaunchSpec of(LaunchSpec spec, Map<String, SecretValue> secrets, Path box) {
        Map<String, String> variables = new TreeMap<>();
        secrets.forEach((name, secret) -> variables.put(name, secret.value()));
        variables.putAll(spec.environment());
        StringBuilder settings = new StringBuilder();
        if (!spec.directory().isEmpty())
            settings.append("cd ").append(quoted(spec.directory())).append(" || exit 98\n");
        variables.forEach((name, value) ->
                settings.append("export ").append(quoted(name + "=" + value)).append('\n'));
        Map<String, String> files = new HashMap<>(spec.files());
        List<String> parts = new ArrayList<>();
        for (int at = 0; at < settings.length(); ) {
            int end = Math.min(at + FILE_MOST, settings.length());
            if (Character.isHighSurrogate(settings.charAt(end - 1))) end--;
            String name = "variables." + parts.size();
            files.put(name, settings.substring(at, end));
            parts.add(quoted(box.resolve(name).toString()));
            at = end;
        }
        files.put(SCRIPT, "eval \"$(cat /dev/null " + String.join(" ", parts) + ")\"\nunset OLDPWD\nexec \"$@\"\n");
        List<String> argv =
                new ArrayList<>(List.of("/bin/sh", box.resolve(SCRIPT).toString()));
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
                spec.gpus());
    }

    /// POSIX, "Shell Command Language" 2.2.2
    private static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
