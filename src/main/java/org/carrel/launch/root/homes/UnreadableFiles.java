package org.carrel.launch.root.homes;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Reads tar's standard error to find the files that tar could not add to an archive. With `--ignore-failed-read`,
/// tar's exit status does not reveal that files are missing.
final class UnreadableFiles implements Consumer<String> {
    static final int MAX_NAMED = 20;
    private static final int MAX_MESSAGE_LENGTH = 500;

    /// Matches the warnings that tar normally prints for a directory that is in use. Any other message is taken to
    /// mean that a file is missing from the archive.
    private static final Pattern HARMLESS = Pattern.compile(".*: (file changed as we read it|socket ignored"
            + "|File removed before we read it|File shrank by \\d+ bytes?; padding with zeros"
            + "|Warning: Cannot \\w+: No such file or directory)");

    private final List<String> named = new ArrayList<>();
    private long others;

    @Override
    public synchronized void accept(String line) {
        if (HARMLESS.matcher(line).matches()) return;
        if (named.size() == MAX_NAMED) others++;
        else named.add(shortened(line.replaceFirst("^(/bin/)?tar: (\\./)?", "").replace(": Warning: ", ": ")));
    }

    /// Truncates a long message at the start, because its end contains the file name and the cause.
    private static String shortened(String message) {
        return message.length() <= MAX_MESSAGE_LENGTH
                ? message
                : "…" + message.substring(message.length() - MAX_MESSAGE_LENGTH);
    }

    synchronized List<String> messages() {
        List<String> messages = new ArrayList<>(named);
        if (others > 0) messages.add(others + " more files");
        return messages;
    }
}
