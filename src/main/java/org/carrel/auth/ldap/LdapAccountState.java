package org.carrel.auth.ldap;

import com.unboundid.ldap.sdk.Entry;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/// Determines from an LDAP entry whether the account is disabled or expired. A password check alone would miss users
/// who are disabled after they have signed in.
final class LdapAccountState {
    private static final String CONTROL = "userAccountControl";
    private static final String EXPIRES = "accountExpires";
    private static final String LOCKED_389 = "nsAccountLock";
    private static final String LOCKED_OPENLDAP = "pwdAccountLockedTime";
    private static final String SHADOW_EXPIRE = "shadowExpire";
    static final List<String> ATTRIBUTES = List.of(CONTROL, EXPIRES, LOCKED_389, LOCKED_OPENLDAP, SHADOW_EXPIRE);

    /// The flag ADS_UF_ACCOUNT_DISABLE. Source: MS-ADTS 2.2.16.
    private static final long DISABLED = 2;
    /// This lock time means that only an administrator can unlock the account. Other values mean a temporary lock.
    /// Source: slapo-ppolicy(5).
    private static final String PERMANENT_LOCK = "000001010000Z";
    /// The `accountExpires` attribute counts 100 ns intervals since this time. Source: MS-ADA1 2.1.
    private static final Instant EPOCH = Instant.parse("1601-01-01T00:00:00Z");

    private static final long TICKS_PER_SECOND = 10_000_000;

    private LdapAccountState() {}

    /// Returns the reason why the account cannot be used, or empty if the account is active.
    static Optional<String> disabledReason(Entry entry, Instant now) {
        if ((number(entry, CONTROL, 0) & DISABLED) != 0
                || "true".equalsIgnoreCase(entry.getAttributeValue(LOCKED_389))
                || PERMANENT_LOCK.equals(entry.getAttributeValue(LOCKED_OPENLDAP)))
            return Optional.of("the account is disabled in the directory");
        long expires = number(entry, EXPIRES, 0);
        if (expires > 0
                && expires < Long.MAX_VALUE
                && EPOCH.plusSeconds(expires / TICKS_PER_SECOND).isBefore(now))
            return Optional.of("the account has expired in the directory");
        // The value -1 means that the account never expires. Sources: shadow(5) and pam_unix.
        long day = number(entry, SHADOW_EXPIRE, -1);
        if (day >= 0 && LocalDate.ofInstant(now, ZoneOffset.UTC).toEpochDay() >= day)
            return Optional.of("the account has expired in the directory");
        return Optional.empty();
    }

    private static long number(Entry entry, String attribute, long defaultValue) {
        Long value = entry.getAttributeValueAsLong(attribute);
        return value == null ? defaultValue : value;
    }
}
