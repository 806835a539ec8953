package org.carrel.domain.route;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;

/// The path `/<machine>_<user>/…` on the portal's host. Clients of the legacy pool service use it to reach a user's
/// cloud instance.
///
/// Gateways treat the instance as a session, and each gateway derives the same session ID from the path. The ID need
/// not be secret, because ownership is checked on every access.
/// @param machine the cloud provider's instance ID, such as `i-0abc`, which never contains `_`
/// @param user the user name as legacy clients write it; see `UserId.fromExternalName`
public record MachinePath(String machine, String user) {
    /// The pattern excludes ShinyProxy paths such as `/app_direct/`. No provider uses `app` as a machine ID.
    private static final Pattern PATTERN =
            Pattern.compile("/(?!app_)([A-Za-z0-9.-]{1,64})_([a-z0-9_][a-z0-9_.@-]{0,63})(?:/.*)?");

    /// Parses a path on the portal's host. Returns empty if the path does not address a machine.
    public static Optional<MachinePath> parse(String path) {
        if (path.indexOf('_') < 0) return Optional.empty();
        Matcher parts = PATTERN.matcher(path);
        return parts.matches() ? Optional.of(new MachinePath(parts.group(1), parts.group(2))) : Optional.empty();
    }

    public static MachinePath of(String machine, UserId user) {
        return new MachinePath(machine, user.externalName());
    }

    /// Returns the path prefix without a trailing slash.
    public String prefix() {
        return "/" + machine + "_" + user;
    }

    public SessionId session() {
        String text = prefix();
        byte[] ascii = new byte[text.length()];
        for (int i = 0; i < ascii.length; i++) ascii[i] = (byte) text.charAt(i);
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(ascii);
            return SessionId.of(Arrays.copyOf(hash, 10));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("SHA-256 is not available in this Java runtime", impossible);
        }
    }
}
