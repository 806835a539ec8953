package org.carrel.auth.ldap;

import com.unboundid.ldap.sdk.LDAPBindException;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.LDAPResult;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SimpleBindRequest;
import com.unboundid.ldap.sdk.experimental.DraftBeheraLDAPPasswordPolicy10ErrorType;
import com.unboundid.ldap.sdk.experimental.DraftBeheraLDAPPasswordPolicy10RequestControl;
import com.unboundid.ldap.sdk.experimental.DraftBeheraLDAPPasswordPolicy10ResponseControl;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.auth.Authenticator.Restriction;
import org.carrel.auth.Authenticator.Verdict;

/// Checks a password by binding to the LDAP server with it.
final class LdapPasswordCheck {
    /// Matches the reason in Active Directory's diagnostic message, which is a Windows system error code in
    /// hexadecimal.
    private static final Pattern REASON = Pattern.compile("\\bdata ([0-9a-f]{1,8})\\b");
    /// These codes mean that the server requires a more secure connection, not that the password is wrong.
    private static final Set<ResultCode> INSECURE_CONNECTION_CODES =
            Set.of(ResultCode.STRONG_AUTH_REQUIRED, ResultCode.CONFIDENTIALITY_REQUIRED);

    private LdapPasswordCheck() {}

    /// Checks the password. Afterwards, the connection is no longer bound with the service account.
    /// @param dn the entry's DN as returned by the server
    /// @param password must not be empty, because the server treats an empty password as a successful anonymous
    ///     bind
    /// @return the rejection, or empty if the password is accepted
    static Optional<Verdict> check(LDAPConnection connection, String dn, String password) throws LDAPException {
        try {
            LDAPResult result = connection.bind(
                    new SimpleBindRequest(dn, password, new DraftBeheraLDAPPasswordPolicy10RequestControl()));
            return byPolicy(result);
        } catch (LDAPBindException refused) {
            ResultCode code = refused.getResultCode();
            if (!code.isConnectionUsable() || INSECURE_CONNECTION_CODES.contains(code)) throw refused;
            return Optional.of(byPolicy(refused.getBindResult())
                    .or(() -> byReason(String.valueOf(refused.getDiagnosticMessage())))
                    .orElseGet(() -> new Verdict.Rejected("wrong password")));
        }
    }

    /// Interprets the password policy control that OpenLDAP and other servers attach to a response.
    private static Optional<Verdict> byPolicy(LDAPResult result) throws LDAPException {
        DraftBeheraLDAPPasswordPolicy10ResponseControl policy =
                DraftBeheraLDAPPasswordPolicy10ResponseControl.get(result);
        DraftBeheraLDAPPasswordPolicy10ErrorType error = policy == null ? null : policy.getErrorType();
        if (error == null) return Optional.empty();
        return switch (error) {
            case PASSWORD_EXPIRED -> blocked(Restriction.PASSWORD, "the password has expired");
            case CHANGE_AFTER_RESET -> blocked(Restriction.PASSWORD, "the password must be changed first");
            case ACCOUNT_LOCKED -> Optional.of(locked());
            default -> Optional.empty();
        };
    }

    private static Optional<Verdict> byReason(String diagnosticMessage) {
        Matcher reason = REASON.matcher(diagnosticMessage);
        if (!reason.find()) return Optional.empty();
        return switch (reason.group(1)) {
            case "530" -> blocked(Restriction.ACCOUNT, "the account is not allowed to sign in at this time of day");
            case "531" ->
                blocked(Restriction.ACCOUNT, "the account is only allowed to sign in from specific computers");
            case "532" -> blocked(Restriction.PASSWORD, "the password has expired");
            case "533" -> blocked(Restriction.ACCOUNT, "the account is disabled in the directory");
            case "701" -> blocked(Restriction.ACCOUNT, "the account has expired in the directory");
            case "773" -> blocked(Restriction.PASSWORD, "the password must be changed first");
            case "775" -> Optional.of(locked());
            default -> Optional.empty();
        };
    }

    /// Returns the verdict for a locked account, which looks to the user like a wrong password. The LDAP server
    /// reports the lock for any password, so a specific message would reveal the account to someone who is
    /// guessing.
    private static Verdict locked() {
        return new Verdict.Rejected("the account is locked after too many wrong passwords");
    }

    private static Optional<Verdict> blocked(Restriction restriction, String reason) {
        return Optional.of(new Verdict.Blocked(restriction, reason));
    }
}
