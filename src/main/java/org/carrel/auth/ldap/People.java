package org.carrel.auth.ldap;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.DereferencePolicy;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.LDAPSearchException;
import com.unboundid.ldap.sdk.RDN;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchResultEntry;
import com.unboundid.ldap.sdk.SearchScope;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.carrel.config.LdapSettings;
import org.carrel.domain.user.Subject;

/// Finds people. What was typed is only ever a value in a filter, never a part of a filter's or a name's text.
final class People {
    private static final int SECONDS = 5;
    private static final int MAX_ENTRIES = 8;
    /// FreeIPA shows every user a second time under this entry, for old clients.
    private static final RDN COMPAT = new RDN("cn", "compat");

    private final LdapSettings settings;
    private final DirectoryKind kind;
    private final LDAPConnection connection;

    sealed interface Found {
        record One(SearchResultEntry entry) implements Found {}

        record Nobody() implements Found {}

        /// @param names of the entries, as the directory writes them
        record Several(List<String> names) implements Found {}
    }

    People(LdapSettings settings, DirectoryKind kind, LDAPConnection connection) {
        this.settings = settings;
        this.kind = kind;
        this.connection = connection;
    }

    /// @param typed a name, an e-mail address, or in Active Directory `LAB\ada`
    Found named(String typed) throws LDAPException {
        int domainEnds = typed.indexOf('\\');
        if (domainEnds >= 0) return inDomain(typed.substring(0, domainEnds), typed.substring(domainEnds + 1));
        List<Filter> names = new ArrayList<>();
        names.add(Filter.createEqualityFilter(username(), typed));
        int hostBegins = typed.lastIndexOf('@');
        if (hostBegins > 0) {
            names.add(Filter.createEqualityFilter("mail", typed));
            if (kind == DirectoryKind.ACTIVE_DIRECTORY) {
                names.add(Filter.createEqualityFilter("userPrincipalName", typed));
                // who has no such name of their own still has this one; source: MS-ADTS 5.1.1.1.1
                if (typed.substring(hostBegins + 1).equalsIgnoreCase(dnsName(settings.base())))
                    names.add(Filter.createEqualityFilter(username(), typed.substring(0, hostBegins)));
            }
        }
        return search(Filter.createORFilter(names));
    }

    Found of(Subject subject) throws LDAPException {
        for (String attribute : ids()) {
            Found found = search(EntryId.filter(attribute, subject.id()));
            if (!(found instanceof Found.Nobody)) return found;
        }
        return new Found.Nobody();
    }

    /// Looks up the directory's first user by name, as a sign-in would.
    Found anybody() throws LDAPException {
        List<SearchResultEntry> some = entries(filter(Filter.createPresenceFilter(username())));
        if (some.isEmpty()) return new Found.Nobody();
        String name = some.getFirst().getAttributeValue(username());
        return name == null ? new Found.One(some.getFirst()) : search(Filter.createEqualityFilter(username(), name));
    }

    /// attribute with people's names
    String username() {
        return settings.username().orElse(kind.username());
    }

    /// The first of these attributes that an entry has is its permanent ID.
    List<String> ids() {
        return settings.id().map(List::of).orElse(kind.ids());
    }

    /// `OTHER\ada` isn't `LAB\ada`, so the domain is looked up by its short name.
    private Found inDomain(String domain, String name) throws LDAPException {
        if (kind != DirectoryKind.ACTIVE_DIRECTORY || domain.isEmpty() || name.isEmpty()) return new Found.Nobody();
        String configuration = connection.getRootDSE().getAttributeValue("configurationNamingContext");
        if (configuration == null) return new Found.Nobody();
        List<SearchResultEntry> domains = connection
                .search(
                        "CN=Partitions," + configuration,
                        SearchScope.ONE,
                        Filter.createEqualityFilter("nETBIOSName", domain),
                        "nCName")
                .getSearchEntries();
        if (domains.size() != 1) return new Found.Nobody();
        String top = domains.getFirst().getAttributeValue("nCName");
        Found found = search(Filter.createEqualityFilter(username(), name));
        boolean isThere = top != null
                && (!(found instanceof Found.One(var entry)) || DN.isDescendantOf(entry.getDN(), top, false));
        return isThere ? found : new Found.Nobody();
    }

    private Found search(Filter who) throws LDAPException {
        List<SearchResultEntry> entries = withoutCopies(entries(filter(who)));
        return switch (entries.size()) {
            case 0 -> new Found.Nobody();
            case 1 -> new Found.One(entries.getFirst());
            default ->
                new Found.Several(entries.stream().map(SearchResultEntry::getDN).toList());
        };
    }

    private static List<SearchResultEntry> withoutCopies(List<SearchResultEntry> entries) throws LDAPException {
        List<SearchResultEntry> originals = new ArrayList<>();
        for (SearchResultEntry entry : entries)
            if (!List.of(entry.getParsedDN().getRDNs()).contains(COMPAT)) originals.add(entry);
        // A full result may have left out a second original.
        return originals.isEmpty() || entries.size() == MAX_ENTRIES ? entries : originals;
    }

    /// @return at most `MAX_ENTRIES`; references to other servers aren't among them
    private List<SearchResultEntry> entries(Filter filter) throws LDAPException {
        List<String> wanted = new ArrayList<>(AccountState.ATTRIBUTES);
        wanted.addAll(Groups.ATTRIBUTES);
        wanted.add(username());
        wanted.addAll(ids());
        try {
            return connection
                    .search(
                            settings.base(),
                            SearchScope.SUB,
                            DereferencePolicy.NEVER,
                            MAX_ENTRIES,
                            SECONDS,
                            false,
                            filter,
                            wanted.toArray(String[]::new))
                    .getSearchEntries();
        } catch (LDAPSearchException failed) {
            if (failed.getResultCode().equals(ResultCode.SIZE_LIMIT_EXCEEDED) && failed.getEntryCount() > 1)
                return failed.getSearchEntries();
            throw failed;
        }
    }

    private Filter filter(Filter who) throws LDAPException {
        List<Filter> all = new ArrayList<>(List.of(person(), who));
        if (settings.filter().isPresent())
            all.add(Filter.create(settings.filter().get()));
        return Filter.createANDFilter(all);
    }

    /// Groups and machines have names and addresses too.
    private Filter person() {
        return kind == DirectoryKind.ACTIVE_DIRECTORY
                ? Filter.createANDFilter(
                        Filter.createEqualityFilter("objectCategory", "person"),
                        Filter.createEqualityFilter("objectClass", "user"))
                : Filter.createORFilter(
                        Filter.createEqualityFilter("objectClass", "person"),
                        Filter.createEqualityFilter("objectClass", "account"),
                        Filter.createEqualityFilter("objectClass", "posixAccount"));
    }

    /// `dc=lab,dc=example` is `lab.example`.
    static String dnsName(String base) throws LDAPException {
        return Arrays.stream(new DN(base).getRDNs())
                .filter(part -> part.hasAttribute("dc"))
                .map(RDN::getAttributeValues)
                .map(values -> values[0])
                .collect(Collectors.joining("."));
    }
}
