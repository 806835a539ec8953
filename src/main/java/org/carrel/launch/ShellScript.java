package org.carrel.launch;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Writes the parts of a POSIX shell script that pass text on unchanged.
public final class ShellScript {
    private ShellScript() {}

    /// Returns lines that set the variables. They use only builtins, so no value appears on a command line.
    public static String exports(Map<String, String> variables) {
        // Without `command`, a name that the shell treats as read-only would end the script.
        return new TreeMap<>(variables)
                .entrySet().stream()
                        .map(it -> "command export " + quote(it.getKey() + "=" + it.getValue()) + "\n")
                        .collect(Collectors.joining());
    }

    public static String quote(List<String> arguments) {
        return arguments.stream().map(ShellScript::quote).collect(Collectors.joining(" "));
    }

    /// Source: POSIX, "Shell Command Language", 2.2.2.
    public static String quote(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
