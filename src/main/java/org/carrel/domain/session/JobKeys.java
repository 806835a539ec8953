package org.carrel.domain.session;

import java.util.HexFormat;
import java.util.regex.Pattern;
import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner;

/// Names jobs. Unlike other session keys, a job's key is used only once.
public final class JobKeys {
    private static final String PREFIX = "job-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9a-f]{16}");

    private JobKeys() {}

    /// @param requestDigest at least 8 bytes that identify the request for the job
    public static SessionKey of(Owner user, AppId app, byte[] requestDigest) {
        return new SessionKey(user, app, PREFIX + HexFormat.of().formatHex(requestDigest, 0, 8));
    }

    /// Checks only the form of the name, which a user may also give to an ordinary session. See `Purpose`.
    public static boolean hasJobName(SessionKey key) {
        return key.name().startsWith(PREFIX) && NAME.matcher(key.name()).matches();
    }
}
