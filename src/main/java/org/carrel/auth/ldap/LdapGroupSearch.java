package org.carrel.auth.ldap;

import com.unboundid.asn1.ASN1OctetString;
import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Entry;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.RDN;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchRequest;
import com.unboundid.ldap.sdk.SearchResult;
import com.unboundid.ldap.sdk.SearchResultEntry;
import com.unboundid.ldap.sdk.SearchScope;
import com.unboundid.ldap.sdk.controls.SimplePagedResultsControl;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Finds a user's LDAP groups, including nested groups. Each group is returned under both its short name and its
/// distinguished name.
final class LdapGroupSearch {
    private static final String MEMBER_OF = "memberOf";
    private static final String UID = "uid";
    private static final String PRIMARY = "gidNumber";
    private static final String SID = "objectSid";
    private static final String PRIMARY_RID = "primaryGroupID";
    /// The attributes that this search needs from the user's entry.
    static final List<String> ATTRIBUTES = List.of(MEMBER_OF, UID, PRIMARY, SID, PRIMARY_RID);

    /// Half of the 10,000 group names that a provider may report, because each group has both a short name and a
    /// distinguished name.
    private static final int MAX_GROUPS = 5_000;
    private static final int MAX_NESTING_DEPTH = 20;
    private static final int PAGE_SIZE = 500;
    private static final int MAX_GROUPS_PER_FILTER = 100;
    /// The time limit for all searches together. Each single search can take as long as the server's response
    /// timeout.
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final LDAPConnection connection;
    private final LdapServerKind kind;
    private final DN groupBase;
    private final DN searchBase;
    private final InstantSource time;
    private final Instant deadline;
    private final Set<String> names = new HashSet<>();
    private final Set<DN> seen = new HashSet<>();

    private LdapGroupSearch(LDAPConnection connection, LdapServerKind kind, DN groupBase, InstantSource time) {
        this.connection = connection;
        this.kind = kind;
        this.groupBase = groupBase;
        // In Active Directory, a chain of nested groups may lead through any part of the domain.
        searchBase = kind == LdapServerKind.ACTIVE_DIRECTORY ? domainOf(groupBase) : groupBase;
        this.time = time;
        deadline = time.instant().plus(TIMEOUT);
    }

    /// Returns the names of the user's groups.
    /// @param users the search that found the person. Groups outside its `groups-from` setting are ignored
    /// @throws LDAPException if any group cannot be read, because a partial result would be worse than none
    static Set<String> of(Entry person, LdapUserSearch users, InstantSource time) throws LDAPException {
        DN groupBase = new DN(users.settings().groupsFrom());
        LdapGroupSearch groups = new LdapGroupSearch(users.connection(), users.kind(), groupBase, time);
        groups.collectGroups(person);
        return groups.names;
    }

    private static DN domainOf(DN entry) {
        List<RDN> domain = Arrays.stream(entry.getRDNs())
                .dropWhile(part -> !part.hasAttribute("dc"))
                .toList();
        return domain.isEmpty() ? entry : new DN(domain);
    }

    /// Collects the user's groups, one nesting level at a time. Active Directory has two shortcuts, but neither is
    /// suitable. The matching rule for nested groups is too slow in large domains, and the `tokenGroups` attribute
    /// omits distribution groups.
    private void collectGroups(Entry person) throws LDAPException {
        List<DN> level = find(Filter.createORFilter(membershipFilters(person)));
        // Dynamic groups have no stored member list, and appear only in the user's memberOf attribute.
        for (String group : values(person, MEMBER_OF)) {
            DN name = new DN(group);
            if (name.isDescendantOf(groupBase, false)
                    && addGroup(name, name.getRDN().getAttributeValues()[0])) level.add(name);
        }
        for (int depth = 0; !level.isEmpty(); depth++) {
            if (depth == MAX_NESTING_DEPTH)
                throw limitExceeded(
                        "a user is in groups that are nested more than " + MAX_NESTING_DEPTH + " levels deep");
            List<DN> parents = new ArrayList<>();
            for (int from = 0; from < level.size(); from += MAX_GROUPS_PER_FILTER) {
                List<Filter> any = new ArrayList<>();
                for (DN group : level.subList(from, Math.min(level.size(), from + MAX_GROUPS_PER_FILTER)))
                    any.addAll(membershipFilters(group.toString()));
                parents.addAll(find(Filter.createORFilter(any)));
            }
            level = parents;
        }
    }

    private List<Filter> membershipFilters(Entry person) {
        List<Filter> any = new ArrayList<>(membershipFilters(person.getDN()));
        if (kind == LdapServerKind.ACTIVE_DIRECTORY) {
            primaryGroupSid(person).ifPresent(sid -> any.add(Filter.createEqualityFilter(SID, sid)));
            return any;
        }
        for (String uid : values(person, UID)) any.add(Filter.createEqualityFilter("memberUid", uid));
        for (String primary : values(person, PRIMARY))
            any.add(Filter.createANDFilter(
                    Filter.createEqualityFilter("objectClass", "posixGroup"),
                    Filter.createEqualityFilter(PRIMARY, primary)));
        return any;
    }

    /// The primary group, usually Domain Users, does not list its members. Its SID is the user's SID with the last four
    /// bytes replaced by `primaryGroupID`. Source: MS-DTYP 2.4.2.2.
    private static Optional<byte[]> primaryGroupSid(Entry person) {
        byte[] sid = person.getAttributeValueBytes(SID);
        Integer group = person.getAttributeValueAsInteger(PRIMARY_RID);
        if (sid == null || group == null || sid.length < Integer.BYTES) return Optional.empty();
        return Optional.of(ByteBuffer.wrap(sid.clone())
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(sid.length - Integer.BYTES, group)
                .array());
    }

    private List<Filter> membershipFilters(String member) {
        // An attribute without an index would make Active Directory scan the whole domain.
        if (kind == LdapServerKind.ACTIVE_DIRECTORY) return List.of(Filter.createEqualityFilter("member", member));
        return List.of(
                Filter.createEqualityFilter("member", member), Filter.createEqualityFilter("uniqueMember", member));
    }

    /// Returns the matching groups that have not been seen before.
    private List<DN> find(Filter filter) throws LDAPException {
        List<DN> found = new ArrayList<>();
        String shortName = kind == LdapServerKind.ACTIVE_DIRECTORY ? kind.usernameAttribute() : "cn";
        SearchRequest request = new SearchRequest(searchBase, SearchScope.SUB, filter, shortName);
        ASN1OctetString next = null;
        do {
            if (time.instant().isAfter(deadline))
                throw limitExceeded("reading a user's groups took longer than " + TIMEOUT.toSeconds() + " s");
            request.setControls(new SimplePagedResultsControl(PAGE_SIZE, next));
            SearchResult page = connection.search(request);
            for (SearchResultEntry group : page.getSearchEntries())
                if (addGroup(group.getParsedDN(), values(group, shortName))) found.add(group.getParsedDN());
            SimplePagedResultsControl more = SimplePagedResultsControl.get(page);
            next = more != null && more.moreResultsToReturn() ? more.getCookie() : null;
        } while (next != null);
        return found;
    }

    /// Adds a group, and returns false if the group has been seen before.
    private boolean addGroup(DN group, String... shortNames) throws LDAPException {
        if (!seen.add(group)) return false;
        if (seen.size() > MAX_GROUPS) throw limitExceeded("a user is in more than " + MAX_GROUPS + " groups");
        if (!group.isDescendantOf(groupBase, true)) return true;
        names.add(group.toString());
        if (shortNames.length > 0) names.add(shortNames[0]);
        return true;
    }

    private static LDAPException limitExceeded(String what) {
        return new LDAPException(
                ResultCode.ADMIN_LIMIT_EXCEEDED, what + "; set `groups-from` to a smaller part of the directory");
    }

    private static String[] values(Entry entry, String attribute) {
        String[] values = entry.getAttributeValues(attribute);
        return values == null ? new String[0] : Arrays.copyOf(values, values.length);
    }
}
