package org.carrel.web.page;

import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.regex.Pattern;
import org.carrel.auth.Signer;
import org.carrel.domain.user.Owner;

/// Signs and verifies the links of the "Restart" buttons that Carrel shows on a session's own host.
///
/// These links lead to the portal, so the browser reports a click as coming from another site. The portal would
/// normally ask for consent before starting the session. A valid signature skips that question. Each signature is valid
/// for one user and one exact URL (docs/adr/0064).
record RestartLinks(Signer signer, InstantSource clock) {
    private static final String PURPOSE = "restart of a session";
    private static final String PARAMETER = "carrel-restart=";
    private static final Pattern SIGNATURE = Pattern.compile("(^|[?&])" + PARAMETER + "[^&]*");
    private static final int VALID_DAYS = 7;

    /// @param target path and query
    String sign(String target, Owner user) {
        // Sign only the date. A time of day would change the link, and thus the toolbar's state, at every update.
        return withParameter(target) + signer.sign(purpose(target, user), Long.toString(today()));
    }

    /// @param link a path with its query, or only the query
    static String withoutSignature(String link) {
        return SIGNATURE.matcher(link).replaceFirst("");
    }

    boolean isValid(String link, Owner user) {
        String target = withoutSignature(link);
        String start = withParameter(target);
        return link.startsWith(start)
                && signer.verify(purpose(target, user), link.substring(start.length()))
                        .filter(day -> today() - Long.parseLong(day) <= VALID_DAYS)
                        .isPresent();
    }

    private static String withParameter(String target) {
        return target + (target.contains("?") ? "&" : "?") + PARAMETER;
    }

    private static String purpose(String target, Owner user) {
        return PURPOSE + " " + user.value() + " " + target;
    }

    private long today() {
        return ChronoUnit.DAYS.between(Instant.EPOCH, clock.instant());
    }
}
