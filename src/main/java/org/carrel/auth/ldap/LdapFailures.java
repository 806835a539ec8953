package org.carrel.auth.ldap;

import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.ResultCode;
import java.util.regex.Pattern;
import org.carrel.domain.Excerpts;

/// Converts LDAP errors into messages that tell the administrator what failed and what to do.
final class LdapFailures {
    static final String START_TLS_FAILED = "StartTLS failed: ";
    static final String BIND_FAILED = "bind failed: ";
    private static final int MAX_MESSAGE_LENGTH = 400;
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}+");

    private LdapFailures() {}

    static String describe(LDAPException failed) {
        String message = CONTROL.matcher(String.valueOf(failed.getMessage())).replaceAll(" ");
        String explanation = explain(failed.getResultCode(), message);
        String all = explanation.isEmpty() ? message : explanation + " (" + message + ")";
        return Excerpts.of(all, MAX_MESSAGE_LENGTH);
    }

    private static String explain(ResultCode code, String message) {
        if (message.startsWith(START_TLS_FAILED))
            return "the LDAP server does not support StartTLS; use ldaps:// if"
                    + " the server supports it, or set `insecure: true`";
        if (message.startsWith(BIND_FAILED))
            return "the LDAP server rejected Carrel's credentials; check `bind` and `password-file`";
        if (message.contains("PKIX path"))
            return "the LDAP server's certificate is not signed by a trusted"
                    + " authority; set `ca-file` to the CA certificate";
        if (message.contains("CertificateExpired") || message.contains("NotAfter"))
            return "the LDAP server's certificate has expired; renew it";
        if (message.contains("No name matching") || message.contains("No subject alternative"))
            return "the LDAP server's certificate does not match its host name; set"
                    + " `servers` to a host name that appears in the certificate";
        if (message.contains("UnknownHost")) return "could not resolve the LDAP server's host name; check `servers`";
        if (code.equals(ResultCode.NO_SUCH_OBJECT))
            return "`base` or `groups-from` does not exist in the LDAP directory";
        if (code.equals(ResultCode.INVALID_DN_SYNTAX))
            return "`base` and `groups-from` must be distinguished names such as dc=lab,dc=example";
        if (code.equals(ResultCode.FILTER_ERROR)) return "`filter` must be an LDAP filter such as (departmentNumber=7)";
        if (code.equals(ResultCode.REFERRAL))
            return "the LDAP server returned a referral for `base`; set"
                    + " `servers` to the server that has these entries";
        if (code.equals(ResultCode.SIZE_LIMIT_EXCEEDED))
            return "the LDAP server returned incomplete results; raise the size limit for the `bind` account";
        if (code.equals(ResultCode.STRONG_AUTH_REQUIRED) || code.equals(ResultCode.CONFIDENTIALITY_REQUIRED))
            return "the LDAP server requires an encrypted connection; remove the `insecure` setting";
        if (code.equals(ResultCode.OPERATIONS_ERROR)
                || code.equals(ResultCode.INAPPROPRIATE_AUTHENTICATION)
                || code.equals(ResultCode.INSUFFICIENT_ACCESS_RIGHTS))
            return "the LDAP server does not allow anonymous searches; check `bind` and `password-file`";
        return "";
    }
}
