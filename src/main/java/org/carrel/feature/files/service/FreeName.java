package org.carrel.feature.files.service;

import java.io.IOException;
import java.util.regex.Pattern;
import org.carrel.base.RandomBytes;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileFailure.Reason;
import org.carrel.feature.files.api.HomePath;

/// Finds a name that is not taken, such as `notes (2).txt`. Each name is tried with an operation that never replaces
/// anything, because a session can take a name at any time.
record FreeName(HomePath folder, String stem, String extension) {
    private static final int MAX_ATTEMPTS = 100;
    private static final Pattern EXTENSION = Pattern.compile("(?<=.)(\\.tar)?\\.\\w{1,10}\\z");

    interface Attempt {
        void create(HomePath path) throws IOException, InterruptedException;
    }

    static FreeName ofFile(HomePath folder, String name) {
        String stem = EXTENSION.matcher(name).replaceFirst("");
        return new FreeName(folder, stem, name.substring(stem.length()));
    }

    static FreeName ofFolder(HomePath folder, String name) {
        return new FreeName(folder, name, "");
    }

    /// @param note is added to the name in parentheses, unless it is empty
    /// @return the path that was created
    HomePath claim(String note, Attempt attempt) throws IOException, InterruptedException {
        for (int number = 1; ; number++) {
            // The last attempt is random, so that the names never run out.
            String suffix = number < MAX_ATTEMPTS ? Integer.toString(number) : RandomBytes.hex(4);
            String label = number == 1 ? note : (note + " " + suffix).strip();
            HomePath path = endingWith(label.isEmpty() ? extension : " (" + label + ")" + extension);
            try {
                attempt.create(path);
                return path;
            } catch (FileFailure failure) {
                if (failure.reason() != Reason.EXISTS || number == MAX_ATTEMPTS) throw failure;
            }
        }
    }

    private HomePath endingWith(String ending) throws FileFailure {
        for (int length = stem.length(); length > 0; length--)
            try {
                return folder.resolve(stem.substring(0, length) + ending);
            } catch (IllegalArgumentException _) {
                // The name is too long, or was cut within a character.
            }
        throw new FileFailure(Reason.WRONG_TYPE, "the path is too long");
    }
}
