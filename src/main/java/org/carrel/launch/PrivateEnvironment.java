package org.carrel.launch;

import static org.carrel.launch.ShellScript.quote;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.carrel.domain.app.ContentKey;
import org.carrel.domain.app.SecretValue;

/// Passes secret variables to a workload in startup files, which only the session's user can read. A launcher therefore
/// never puts them on a command line, or into the description of a container or a pod. Once the process runs, only its
/// user and root can read its environment (proc(5)).
public final class PrivateEnvironment {
    private static final String SCRIPT = "start";
    /// The maximum number of characters in one file of environment variables. A launcher accepts at most 64 KiB per
    /// file. Shell quoting can make the variables four times as long, so they may need several files.
    private static final int MAX_FILE_LENGTH = 60 * 1024;

    private PrivateEnvironment() {}

    /// Adds secrets to a workload that can run `/bin/sh`. The specification's own variables take precedence.
    /// @param sessionDirectory the session's directory, as the workload sees it
    public static LaunchSpec add(LaunchSpec spec, Map<String, SecretValue> secrets, Path sessionDirectory) {
        Map<String, String> variables = reveal(secrets);
        variables.keySet().removeAll(spec.program().environment().keySet());
        return runAfter(
                ShellScript.exports(variables),
                spec,
                sessionDirectory,
                spec.program().environment(),
                spec.program().directory());
    }

    /// Works like [#add], but also hides the workload's own variables and its working directory.
    public static LaunchSpec wrap(LaunchSpec spec, Map<String, SecretValue> secrets, Path sessionDirectory) {
        Map<String, String> variables = reveal(secrets);
        variables.putAll(spec.program().environment());
        variables.putAll(ContentKey.proxyExemption(variables));
        String enter = spec.program().directory().isEmpty()
                ? ""
                : "cd " + quote(spec.program().directory()) + " || exit 98\n";
        return runAfter(enter + ShellScript.exports(variables), spec, sessionDirectory, Map.of(), "");
    }

    private static Map<String, String> reveal(Map<String, SecretValue> secrets) {
        Map<String, String> variables = new HashMap<>();
        secrets.forEach((name, secret) -> variables.put(name, secret.value()));
        return variables;
    }

    private static LaunchSpec runAfter(
            String settings,
            LaunchSpec spec,
            Path sessionDirectory,
            Map<String, String> environment,
            String directory) {
        Map<String, String> files = new HashMap<>(spec.program().files());
        List<String> parts = new ArrayList<>();
        for (int at = 0; at < settings.length(); ) {
            int end = Math.min(at + MAX_FILE_LENGTH, settings.length());
            if (Character.isHighSurrogate(settings.charAt(end - 1))) end--;
            String name = "variables." + parts.size();
            files.put(name, settings.substring(at, end));
            parts.add(sessionDirectory.resolve(name).toString());
            at = end;
        }
        // The app's own PATH may lack `cat`.
        files.put(
                SCRIPT, "eval \"$(PATH=$PATH:/bin cat /dev/null " + quote(parts) + ")\"\nunset OLDPWD\nexec \"$@\"\n");
        return spec.with(new LaunchSpec.Program(spec.program().argv(), environment, directory, files)
                .wrappedIn("/bin/sh", sessionDirectory.resolve(SCRIPT).toString()));
    }
}
