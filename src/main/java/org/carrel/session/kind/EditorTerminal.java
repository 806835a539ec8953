package org.carrel.session.kind;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Describes where an editor runs the commands of its terminal, so that a job can run in the same place.
/// @param wrapper the part of the app's command before the editor, such as `apptainer exec IMAGE`. It may be empty
/// @param editor the editor's program and arguments, from which `job.sh` finds the editor's R or Python
public record EditorTerminal(List<String> wrapper, List<String> editor, Map<String, String> environment) {
    private static final Pattern PYTHON = Pattern.compile("python[0-9.]*");
    /// These programs take the editor as a script, so they cannot run another command in its place.
    private static final Pattern INTERPRETER = Pattern.compile("(ba|da|z)?sh|node|perl|" + PYTHON);

    /// Returns empty if the command does not name the editor. An unknown script may confine the editor or serve
    /// something without a terminal, and a job must not get around that.
    /// @param programs matches the file names of the editor's program
    static Optional<EditorTerminal> of(List<String> command, Pattern programs, Map<String, String> environment) {
        List<String> names = command.stream()
                .map(it -> it.substring(it.lastIndexOf('/') + 1))
                .toList();
        // Search from the end, because a wrapper's argument, such as a conda environment, may have the same name.
        int start = names.size() - 1;
        while (start >= 0
                && (command.get(start).contains("=")
                        || !programs.matcher(names.get(start)).matches())) start--;
        if (start < 0) return Optional.empty();
        if (programs.matcher(names.getFirst()).matches()) start = 0;
        if (start > 0 && names.get(start - 1).equals("-m")) start--;
        if (start > 0 && PYTHON.matcher(names.get(start - 1)).matches()) start--;
        if (names.subList(0, start).stream().anyMatch(INTERPRETER.asMatchPredicate())) return Optional.empty();
        return Optional.of(
                new EditorTerminal(command.subList(0, start), command.subList(start, command.size()), environment));
    }
}
