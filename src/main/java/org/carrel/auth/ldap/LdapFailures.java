package org.carrel.auth.ldap;

import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.ResultCode;
import java.util.regex.Pattern;

/// What a directory couldn't do, said to the administrator with the next step.
final class LdapFailures {
    static final String NO_START_TLS = "StartTLS failed: ";
    static final String OWN_PASSWORD = "bind failed: ";
    private static final int LONGEST = 400;
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}+");

    private LdapFailures() {}

    static String sentence(LDAPException failed) {
        String said = CONTROL.matcher(String.valueOf(failed.getMessage())).replaceAll(" ");
        String why = why(failed.getResultCode(), said);
        String all = why.isEmpty() ? said : why + " (" + said + ")";
        return all.length() > LONGEST ? all.substring(0, LONGEST) + "…" : all;
    }

    private static String why(ResultCode code, String said) {
        if (said.startsWith(NO_START_TLS))
            return "the LDAP server does not support StartTLS; use ldaps:// if"
                    + " the server supports it, or set `insecure: true`";
        if (said.startsWith(OWN_PASSWORD))
            return "the LDAP server rejected Carrel's credentials; check `bind` and `password-file`";
        if (said.contains("PKIX path"))
            return "the LDAP server's certificate is not signed by a trusted"
                    + " authority; set `ca-file` to the CA certificate";
        if (said.contains("CertificateExpired") || said.contains("NotAfter"))
            return "the LDAP server's certificate has expired; renew it";
        if (said.contains("No name matching") || said.contains("No subject alternative"))
            return "the LDAP server's certificate does not match its host name; set"
                    + " `servers` to a host name that appears in the certificate";
        if (said.contains("UnknownHost")) return "could not resolve the LDAP server's host name; check `servers`";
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
