package org.carrel.auth.ldap;

import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.RootDSE;
import java.util.Arrays;
import java.util.List;

/// The type of an LDAP server, which determines the attribute names that Carrel uses.
enum LdapServerKind {
    ACTIVE_DIRECTORY("sAMAccountName", "objectGUID"),
    /// OpenLDAP, 389 Directory Server, FreeIPA and other servers that use the attributes of RFC 4519 and RFC 4530.
    OTHER("uid", "entryUUID", "ipaUniqueID", "nsUniqueId");

    /// The capability LDAP_CAP_ACTIVE_DIRECTORY_OID. Source: MS-ADTS 3.1.1.3.4.3.1.
    private static final String ACTIVE_DIRECTORY_CAPABILITY = "1.2.840.113556.1.4.800";

    private final String usernameAttribute;
    private final List<String> idAttributes;

    LdapServerKind(String usernameAttribute, String... idAttributes) {
        this.usernameAttribute = usernameAttribute;
        this.idAttributes = List.of(idAttributes);
    }

    static LdapServerKind of(LDAPConnection connection) throws LDAPException {
        RootDSE root = connection.getRootDSE();
        String[] capabilities = root == null ? null : root.getAttributeValues("supportedCapabilities");
        return capabilities != null && Arrays.asList(capabilities).contains(ACTIVE_DIRECTORY_CAPABILITY)
                ? ACTIVE_DIRECTORY
                : OTHER;
    }

    String usernameAttribute() {
        return usernameAttribute;
    }

    /// Returns the attributes that can contain a permanent ID, in order of preference. FreeIPA and 389 Directory
    /// Server hide `entryUUID`.
    List<String> idAttributes() {
        return idAttributes;
    }
}
