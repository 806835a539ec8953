package org.carrel.feature.notices;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// What all users are told: one notice that an administrator announced, and those of the settings.
public interface Notices {
    /// at this moment
    List<Notice> shown();

    /// At every gateway, in place of what was announced before.
    /// @param notice empty: takes it back
    /// @throws IllegalStateException    with a sentence, where no other gateway would hear it
    /// @throws IllegalArgumentException with a sentence, when nobody would read it any more
    void announce(Optional<Notice> notice) throws IOException, InterruptedException;
}
