package org.carrel.auth.ldap;

import com.unboundid.ldap.sdk.Attribute;
import com.unboundid.ldap.sdk.Entry;
import com.unboundid.ldap.sdk.Filter;
import java.util.HexFormat;
import java.util.Optional;

/// Converts the permanent ID of an LDAP entry to text. Active Directory's IDs are 16 binary bytes, which are encoded in
/// hexadecimal.
final class LdapEntryId {
    private static final String BINARY = "objectGUID";

    private LdapEntryId() {}

    static Optional<String> of(Entry entry, String attribute) {
        Attribute id = entry.getAttribute(attribute);
        if (id == null || !id.hasValue()) return Optional.empty();
        return Optional.of(isBinary(attribute) ? HexFormat.of().formatHex(id.getValueByteArray()) : id.getValue());
    }

    /// Returns a filter that matches the entry with this ID.
    /// @param id a value returned by `of`
    static Filter filter(String attribute, String id) {
        return isBinary(attribute)
                ? Filter.createEqualityFilter(attribute, HexFormat.of().parseHex(id))
                : Filter.createEqualityFilter(attribute, id);
    }

    private static boolean isBinary(String attribute) {
        return attribute.equalsIgnoreCase(BINARY);
    }
}
