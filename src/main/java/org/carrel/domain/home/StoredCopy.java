package org.carrel.domain.home;

import static org.carrel.domain.Require.require;

import java.util.regex.Pattern;
import org.carrel.domain.user.Owner;

/// A directory with a user's files on one node's disk, as it was when the node last looked.
///
/// @param user the name in the directory's path. The label says which account the files belong to
/// @param time for a held copy, the last part of the directory's name; otherwise empty
public record StoredCopy(Owner user, Kind kind, String time, Content content, HomeLabel label) {
    private static final Pattern TIME = Pattern.compile("[0-9]{8}-[0-9]{6}-[0-9]{3}");

    public enum Kind {
        /// The directory that the user's sessions on this node use.
        HOME,
        REPLICA,
        /// A former home or replica that no session can reach, and that waits to be returned to its owner.
        HELD
    }

    public enum Content {
        MISSING,
        EMPTY,
        FILES
    }

    public StoredCopy {
        require(
                kind == Kind.HELD ? TIME.matcher(time).matches() : time.isEmpty(),
                "invalid time in the name of a home directory");
    }

    public StoredCopy(Owner user, Kind kind, Content content, HomeLabel label) {
        this(user, kind, "", content, label);
    }

    public boolean exists() {
        return content != Content.MISSING;
    }

    public StoredCopy with(HomeLabel other) {
        return new StoredCopy(user, kind, time, content, other);
    }
}
