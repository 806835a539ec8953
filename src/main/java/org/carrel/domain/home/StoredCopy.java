package org.carrel.domain.home;

import static org.carrel.domain.Require.require;

import java.util.regex.Pattern;
import org.carrel.domain.user.Owner;

/// Describes a directory with a user's files on one node's disk, as of the node's last check.
/// @param user the user name in the directory's path. The label says which account the files belong to
/// @param time the timestamp at the end of the directory's name if the kind is `HELD`, otherwise empty
public record StoredCopy(Owner user, Kind kind, String time, Content content, HomeLabel label) {
    private static final Pattern TIME = Pattern.compile("[0-9]{8}-[0-9]{6}-[0-9]{3}");

    public enum Kind {
        /// The directory that the user's sessions on this node use.
        HOME,
        REPLICA,
        /// A former home directory or replica that waits to be returned to its owner. No session can access it.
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
