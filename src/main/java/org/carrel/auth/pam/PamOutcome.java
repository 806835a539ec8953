package org.carrel.auth.pam;

import java.util.Set;

/// The result of a PAM check.
public enum PamOutcome {
    OPEN,
    /// The password is wrong or the user does not exist. PAM does not always distinguish these cases.
    REFUSED,
    PASSWORD_EXPIRED,
    /// The account is disabled, expired, deleted, or not allowed to sign in at this time.
    CLOSED,
    /// The account is a system account, so PAM was not called.
    OF_THE_SYSTEM,
    UNAVAILABLE;

    /// The codes for a failure of PAM itself: PAM_OPEN_ERR, _SYMBOL_ERR, _SERVICE_ERR, _SYSTEM_ERR, _BUF_ERR,
    /// _AUTHINFO_UNAVAIL, _CONV_ERR, _TRY_AGAIN, _ABORT, _MODULE_UNKNOWN, _BAD_ITEM, _CONV_AGAIN and _INCOMPLETE.
    /// Source: Linux-PAM's `_pam_types.h`.
    private static final Set<Integer> UNAVAILABLE_CODES = Set.of(1, 2, 3, 4, 5, 9, 19, 24, 26, 28, 29, 30, 31);
    /// The codes PAM_NEW_AUTHTOK_REQD, PAM_CRED_EXPIRED and PAM_AUTHTOK_EXPIRED.
    private static final Set<Integer> EXPIRED_CODES = Set.of(12, 16, 27);

    /// @param authenticated true if the password was correct or was not checked. In that case, `code` is the result
    ///     of the account check
    static PamOutcome of(boolean authenticated, int code) {
        if (UNAVAILABLE_CODES.contains(code)) return UNAVAILABLE;
        if (!authenticated) return REFUSED;
        if (code == LibPam.SUCCESS) return OPEN;
        return EXPIRED_CODES.contains(code) ? PASSWORD_EXPIRED : CLOSED;
    }
}
