package org.carrel.auth.ldap;

import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.RootDSE;
import java.util.Arrays;
import java.util.List;

/// What a directory calls the things that are asked for.
enum DirectoryKind {
    ACTIVE_DIRECTORY("sAMAccountName", "objectGUID"),
    /// OpenLDAP, 389 Directory Server, FreeIPA and others, whose attributes are those of RFC 4519 and RFC 4530
    OTHER("uid", "entryUUID", "ipaUniqueID", "nsUniqueId");

    /// source: MS-ADTS 3.1.1.3.4.3.1, LDAP_CAP_ACTIVE_DIRECTORY_OID
    private static final String ACTIVE_DIRECTORY_CAPABILITY = "1.2.840.113556.1.4.800";

    private final String username;
    private final List<String> ids;

    DirectoryKind(String username, String... ids) {
        this.username = username;
        this.ids = List.of(ids);
    }

    static DirectoryKind of(LDAPConnection connection) throws LDAPException {
        RootDSE root = connection.getRootDSE();
        String[] able = root == null ? null : root.getAttributeValues("supportedCapabilities");
        return able != null && Arrays.asList(able).contains(ACTIVE_DIRECTORY_CAPABILITY) ? ACTIVE_DIRECTORY : OTHER;
    }

    /// attribute with people's names
    String username() {
        return username;
    }

    /// Attributes with a permanent ID, in order of preference. FreeIPA and 389 Directory Server hide `entryUUID`.
    List<String> ids() {
        return ids;
    }
}
