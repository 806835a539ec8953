package org.carrel.domain.route;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;

/// Where the older pool service's clients reach a user's machine: `/<machine>_<user>/…` on the portal's host. To
/// gateways that is a session like others; its id follows from the two, so that every gateway finds it without being
/// told. It is no secret: whose the machine is, is asked at each admission.
/// @param machine as its engine calls it, such as `i-0abc`; never with a `_`
/// @param user    as the older service's clients call them; see `UserId.ofClient`
public record MachinePath(String machine, String user) {
    /// no engine calls a machine `app`: `/app_direct/` and its like are addresses of ShinyProxy's
    private static final Pattern SHAPE =
            Pattern.compile("/(?!app_)([A-Za-z0-9.-]{1,64})_([a-z0-9_][a-z0-9_.@-]{0,63})(?:/.*)?");

    /// @param path of the portal
    /// @return empty when it is another one's
    public static Optional<MachinePath> in(String path) {
        if (path.indexOf('_') < 0) return Optional.empty();
        Matcher parts = SHAPE.matcher(path);
        return parts.matches() ? Optional.of(new MachinePath(parts.group(1), parts.group(2))) : Optional.empty();
    }

    public static MachinePath of(String machine, UserId user) {
        return new MachinePath(machine, user.forClients());
    }

    /// without a `/` at its end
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
