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
import org.carrel.auth.Authenticator.Bar;
import org.carrel.auth.Authenticator.Verdict;

/// A password, checked by signing in with it at the directory.
final class PasswordCheck {
    /// How Active Directory says why; source: the list of system error codes, in hexadecimal.
    private static final Pattern REASON = Pattern.compile("\\bdata ([0-9a-f]{1,8})\\b");
    /// These mean that the directory can't be asked like this, not that the password is wrong.
    private static final Set<ResultCode> NOT_LIKE_THIS =
            Set.of(ResultCode.STRONG_AUTH_REQUIRED, ResultCode.CONFIDENTIALITY_REQUIRED);

    private PasswordCheck() {}

    /// Leaves the connection signed in as somebody else.
    /// @param who      name of an entry, as the directory wrote it
    /// @param password not empty: with an empty one a directory signs in nobody, and calls that a success
    /// @return why not; empty when the password is right
    static Optional<Verdict> objection(LDAPConnection connection, String who, String password) throws LDAPException {
        try {
            LDAPResult welcome = connection.bind(
                    new SimpleBindRequest(who, password, new DraftBeheraLDAPPasswordPolicy10RequestControl()));
            return byPolicy(welcome);
        } catch (LDAPBindException refused) {
            ResultCode code = refused.getResultCode();
            if (!code.isConnectionUsable() || NOT_LIKE_THIS.contains(code)) throw refused;
            return Optional.of(byPolicy(refused.getBindResult())
                    .or(() -> byReason(String.valueOf(refused.getDiagnosticMessage())))
                    .orElseGet(() -> new Verdict.Challenge("wrong password")));
        }
    }

    /// What OpenLDAP and others say beside their answer.
    private static Optional<Verdict> byPolicy(LDAPResult result) throws LDAPException {
        DraftBeheraLDAPPasswordPolicy10ResponseControl policy =
                DraftBeheraLDAPPasswordPolicy10ResponseControl.get(result);
        DraftBeheraLDAPPasswordPolicy10ErrorType error = policy == null ? null : policy.getErrorType();
        if (error == null) return Optional.empty();
        return switch (error) {
            case PASSWORD_EXPIRED -> Optional.of(new Verdict.Barred(Bar.PASSWORD, "the password has expired"));
            case CHANGE_AFTER_RESET ->
                Optional.of(new Verdict.Barred(Bar.PASSWORD, "the password must be changed first"));
            case ACCOUNT_LOCKED -> Optional.of(locked());
            default -> Optional.empty();
        };
    }

    private static Optional<Verdict> byReason(String said) {
        Matcher reason = REASON.matcher(said);
        if (!reason.find()) return Optional.empty();
        return switch (reason.group(1)) {
            case "530" ->
                Optional.of(
                        new Verdict.Barred(Bar.ACCOUNT, "the account is not allowed to sign in at this time of day"));
            case "531" ->
                Optional.of(new Verdict.Barred(
                        Bar.ACCOUNT, "the account is only allowed to sign in from specific computers"));
            case "532" -> Optional.of(new Verdict.Barred(Bar.PASSWORD, "the password has expired"));
            case "533" -> Optional.of(new Verdict.Barred(Bar.ACCOUNT, "the account is disabled in the directory"));
            case "701" -> Optional.of(new Verdict.Barred(Bar.ACCOUNT, "the account has expired in the directory"));
            case "773" -> Optional.of(new Verdict.Barred(Bar.PASSWORD, "the password must be changed first"));
            case "775" -> Optional.of(locked());
            default -> Optional.empty();
        };
    }

    /// Said also to whoever only guesses, so it must look like a wrong password.
    private static Verdict locked() {
        return new Verdict.Challenge("the account is locked after too many wrong passwords");
    }
}
