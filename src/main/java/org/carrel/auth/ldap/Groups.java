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

/// The groups somebody is in, also by way of other groups. Each counts by its short name and by its full one.
final class Groups {
    private static final String MEMBER_OF = "memberOf";
    private static final String UID = "uid";
    private static final String PRIMARY = "gidNumber";
    private static final String SID = "objectSid";
    private static final String PRIMARY_RID = "primaryGroupID";
    /// of a person's entry
    static final List<String> ATTRIBUTES = List.of(MEMBER_OF, UID, PRIMARY, SID, PRIMARY_RID);

    /// two names each, of which a provider may tell 10,000
    private static final int MOST = 5_000;
    /// groups in groups in groups …
    private static final int DEEPEST = 20;
    private static final int PAGE = 500;
    /// in one filter
    private static final int AT_ONCE = 100;
    /// for all questions together, of which each may take as long as a server is waited for
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private final LDAPConnection connection;
    private final DirectoryKind kind;
    private final DN below;
    private final DN searchBase;
    private final InstantSource time;
    private final Instant deadline;
    private final Set<String> names = new HashSet<>();
    private final Set<DN> seen = new HashSet<>();

    private Groups(LDAPConnection connection, DirectoryKind kind, DN below, InstantSource time) {
        this.connection = connection;
        this.kind = kind;
        this.below = below;
        // In Active Directory, a chain of nested groups may lead through any part of the domain.
        searchBase = kind == DirectoryKind.ACTIVE_DIRECTORY ? domainOf(below) : below;
        this.time = time;
        deadline = time.instant().plus(PATIENCE);
    }

    /// @param below where groups are; others don't count
    /// @throws LDAPException when they can't all be read: half of them would be worse than none
    static Set<String> of(Entry person, LDAPConnection connection, DirectoryKind kind, String below, InstantSource time)
            throws LDAPException {
        Groups groups = new Groups(connection, kind, new DN(below), time);
        groups.climb(person);
        return groups.names;
    }

    private static DN domainOf(DN entry) {
        List<RDN> domain = Arrays.stream(entry.getRDNs())
                .dropWhile(part -> !part.hasAttribute("dc"))
                .toList();
        return domain.isEmpty() ? entry : new DN(domain);
    }

    /// Searches level by level. Active Directory's matching rule for nested groups is too slow in large domains, and
    /// its `tokenGroups` attribute leaves out distribution groups.
    private void climb(Entry person) throws LDAPException {
        List<DN> level = find(Filter.createORFilter(holding(person)));
        // some groups have no members written down: the directory finds out who is in them
        for (String group : values(person, MEMBER_OF)) {
            DN name = new DN(group);
            if (name.isDescendantOf(below, false) && take(name, name.getRDN().getAttributeValues()[0])) level.add(name);
        }
        for (int depth = 0; !level.isEmpty(); depth++) {
            if (depth == DEEPEST) throw tooMany("groups that are nested more than " + DEEPEST + " levels deep");
            List<DN> above = new ArrayList<>();
            for (int from = 0; from < level.size(); from += AT_ONCE) {
                List<Filter> any = new ArrayList<>();
                for (DN group : level.subList(from, Math.min(level.size(), from + AT_ONCE)))
                    any.addAll(holding(group.toString()));
                above.addAll(find(Filter.createORFilter(any)));
            }
            level = above;
        }
    }

    private List<Filter> holding(Entry person) {
        List<Filter> any = new ArrayList<>(holding(person.getDN()));
        if (kind == DirectoryKind.ACTIVE_DIRECTORY) {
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

    private List<Filter> holding(String member) {
        // An attribute without an index would make Active Directory scan the whole domain.
        if (kind == DirectoryKind.ACTIVE_DIRECTORY) return List.of(Filter.createEqualityFilter("member", member));
        return List.of(
                Filter.createEqualityFilter("member", member), Filter.createEqualityFilter("uniqueMember", member));
    }

    /// @return the new ones
    private List<DN> find(Filter filter) throws LDAPException {
        List<DN> found = new ArrayList<>();
        String shortName = kind == DirectoryKind.ACTIVE_DIRECTORY ? kind.username() : "cn";
        SearchRequest request = new SearchRequest(searchBase, SearchScope.SUB, filter, shortName);
        ASN1OctetString next = null;
        do {
            if (time.instant().isAfter(deadline))
                throw limit("reading a user's groups took longer than " + PATIENCE.toSeconds() + " s");
            request.setControls(new SimplePagedResultsControl(PAGE, next));
            SearchResult page = connection.search(request);
            for (SearchResultEntry group : page.getSearchEntries())
                if (take(group.getParsedDN(), values(group, shortName))) found.add(group.getParsedDN());
            SimplePagedResultsControl more = SimplePagedResultsControl.get(page);
            next = more != null && more.moreResultsToReturn() ? more.getCookie() : null;
        } while (next != null);
        return found;
    }

    /// @return whether it is new
    private boolean take(DN group, String... shortNames) throws LDAPException {
        if (!seen.add(group)) return false;
        if (seen.size() > MOST) throw tooMany("more than " + MOST + " groups");
        if (!group.isDescendantOf(below, true)) return true;
        names.add(group.toString());
        if (shortNames.length > 0) names.add(shortNames[0]);
        return true;
    }

    private static LDAPException tooMany(String what) {
        return limit("a user is in " + what);
    }

    private static LDAPException limit(String what) {
        return new LDAPException(
                ResultCode.ADMIN_LIMIT_EXCEEDED, what + "; set `groups-from` to a smaller part of the directory");
    }

    private static String[] values(Entry entry, String attribute) {
        String[] values = entry.getAttributeValues(attribute);
        return values == null ? new String[0] : Arrays.copyOf(values, values.length);
    }
}
