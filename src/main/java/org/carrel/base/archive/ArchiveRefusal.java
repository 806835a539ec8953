package org.carrel.base.archive;

import java.io.IOException;

/// Thrown when an archive breaks a rule or does not fit on the disk.
public final class ArchiveRefusal extends IOException {
    /// Lets a caller replace the message with advice of its own.
    public enum Reason {
        INVALID_ENTRY,
        TOO_MANY_ENTRIES,
        TOO_LARGE,
        DISK_FULL
    }

    private static final int MAX_SHOWN_LENGTH = 120;

    private final Reason reason;

    ArchiveRefusal(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    static ArchiveRefusal invalidEntry(String name, String reason) {
        String shown =
                name.substring(0, Math.min(name.length(), MAX_SHOWN_LENGTH)).replaceAll("\\p{Cntrl}", "?");
        return new ArchiveRefusal(Reason.INVALID_ENTRY, "\"" + shown + "\" in the archive " + reason);
    }

    static ArchiveRefusal tooLarge(long maxBytes) {
        return new ArchiveRefusal(Reason.TOO_LARGE, "files are larger than " + (maxBytes >> 20) + " MiB");
    }

    public Reason reason() {
        return reason;
    }
}
