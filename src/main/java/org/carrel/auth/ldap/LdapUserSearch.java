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
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.carrel.config.LdapSettings;
import org.carrel.domain.user.Author;
import org.carrel.domain.user.Subject;

/// Finds user entries in an LDAP directory. To prevent injection, user input is passed only as a filter value, and is
/// never concatenated into a filter or a DN.
record LdapUserSearch(LdapSettings settings, LdapServerKind kind, LDAPConnection connection) {
    private static final int SEARCH_TIMEOUT_SECONDS = 5;
    private static final int MAX_ENTRIES = 8;
    /// The subtree in which FreeIPA lists a duplicate of every user for old clients.
    private static final RDN COMPAT = new RDN("cn", "compat");

    sealed interface Found {
        record One(SearchResultEntry entry) implements Found {}

        record Nobody() implements Found {}

        /// @param names the DNs of the matching entries
        record Several(List<String> names) implements Found {}
    }

    LdapUserSearch(LdapSettings settings, LDAPConnection connection) throws LDAPException {
        this(settings, LdapServerKind.of(connection), connection);
    }

    /// @param enteredName a user name, an email address or, in Active Directory, a name such as `LAB\ada`
    Found findByName(String enteredName) throws LDAPException {
        int backslash = enteredName.indexOf('\\');
        if (backslash >= 0)
            return findInDomain(enteredName.substring(0, backslash), enteredName.substring(backslash + 1));
        List<Filter> names = new ArrayList<>();
        names.add(Filter.createEqualityFilter(usernameAttribute(), enteredName));
        int atSign = enteredName.lastIndexOf('@');
        if (atSign > 0) {
            names.add(Filter.createEqualityFilter("mail", enteredName));
            if (kind == LdapServerKind.ACTIVE_DIRECTORY) {
                names.add(Filter.createEqualityFilter("userPrincipalName", enteredName));
                // Every user also has the implicit principal name user@domain. Source: MS-ADTS 5.1.1.1.1.
                if (enteredName.substring(atSign + 1).equalsIgnoreCase(dnsName(settings.base())))
                    names.add(Filter.createEqualityFilter(usernameAttribute(), enteredName.substring(0, atSign)));
            }
        }
        return search(Filter.createORFilter(names));
    }

    Found findBySubject(Subject subject) throws LDAPException {
        for (String attribute : idAttributes()) {
            Found found = search(LdapEntryId.filter(attribute, subject.id()));
            if (!(found instanceof Found.Nobody)) return found;
        }
        return new Found.Nobody();
    }

    /// Looks up the directory's first user by name, as a sign-in would.
    Found findAny() throws LDAPException {
        List<SearchResultEntry> some = entries(filter(Filter.createPresenceFilter(usernameAttribute())));
        if (some.isEmpty()) return new Found.Nobody();
        String name = some.getFirst().getAttributeValue(usernameAttribute());
        return name == null
                ? new Found.One(some.getFirst())
                : search(Filter.createEqualityFilter(usernameAttribute(), name));
    }

    static Author authorOf(SearchResultEntry entry) {
        UnaryOperator<String> value = name -> Objects.requireNonNullElse(entry.getAttributeValue(name), "");
        return new Author(value.apply("displayName"), value.apply("mail")).or(new Author(value.apply("cn"), ""));
    }

    String usernameAttribute() {
        return settings.username().orElse(kind.usernameAttribute());
    }

    /// Returns the attributes that can contain a permanent ID. The first attribute that an entry has is used.
    List<String> idAttributes() {
        return settings.id().map(List::of).orElse(kind.idAttributes());
    }

    /// Finds a user in the domain with the given NetBIOS name. The domain must be checked, because `OTHER\ada` and
    /// `LAB\ada` are different users.
    private Found findInDomain(String domain, String name) throws LDAPException {
        if (kind != LdapServerKind.ACTIVE_DIRECTORY || domain.isEmpty() || name.isEmpty()) return new Found.Nobody();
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
        String domainDn = domains.getFirst().getAttributeValue("nCName");
        Found found = search(Filter.createEqualityFilter(usernameAttribute(), name));
        boolean isInDomain = domainDn != null
                && (!(found instanceof Found.One(var entry)) || DN.isDescendantOf(entry.getDN(), domainDn, false));
        return isInDomain ? found : new Found.Nobody();
    }

    private Found search(Filter condition) throws LDAPException {
        List<SearchResultEntry> entries = withoutCompatEntries(entries(filter(condition)));
        return switch (entries.size()) {
            case 0 -> new Found.Nobody();
            case 1 -> new Found.One(entries.getFirst());
            default ->
                new Found.Several(entries.stream().map(SearchResultEntry::getDN).toList());
        };
    }

    private static List<SearchResultEntry> withoutCompatEntries(List<SearchResultEntry> entries) throws LDAPException {
        List<SearchResultEntry> originals = new ArrayList<>();
        for (SearchResultEntry entry : entries)
            if (!List.of(entry.getParsedDN().getRDNs()).contains(COMPAT)) originals.add(entry);
        // A result that reached the size limit may have omitted a second real entry.
        return originals.isEmpty() || entries.size() == MAX_ENTRIES ? entries : originals;
    }

    /// Returns up to `MAX_ENTRIES` entries, and ignores referrals to other servers.
    private List<SearchResultEntry> entries(Filter filter) throws LDAPException {
        List<String> wanted = new ArrayList<>(LdapAccountState.ATTRIBUTES);
        wanted.addAll(LdapGroupSearch.ATTRIBUTES);
        wanted.addAll(List.of("displayName", "cn", "mail"));
        wanted.add(usernameAttribute());
        wanted.addAll(idAttributes());
        try {
            return connection
                    .search(
                            settings.base(),
                            SearchScope.SUB,
                            DereferencePolicy.NEVER,
                            MAX_ENTRIES,
                            SEARCH_TIMEOUT_SECONDS,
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

    private Filter filter(Filter condition) throws LDAPException {
        List<Filter> all = new ArrayList<>(List.of(personFilter(), condition));
        if (settings.filter().isPresent())
            all.add(Filter.create(settings.filter().get()));
        return Filter.createANDFilter(all);
    }

    /// Returns a filter that matches only users, because groups and computers also have names and email addresses.
    private Filter personFilter() {
        return kind == LdapServerKind.ACTIVE_DIRECTORY
                ? Filter.createANDFilter(
                        Filter.createEqualityFilter("objectCategory", "person"),
                        Filter.createEqualityFilter("objectClass", "user"))
                : Filter.createORFilter(
                        Filter.createEqualityFilter("objectClass", "person"),
                        Filter.createEqualityFilter("objectClass", "account"),
                        Filter.createEqualityFilter("objectClass", "posixAccount"));
    }

    /// Converts a DN such as `dc=lab,dc=example` to a DNS name such as `lab.example`.
    static String dnsName(String base) throws LDAPException {
        return Arrays.stream(new DN(base).getRDNs())
                .filter(part -> part.hasAttribute("dc"))
                .map(RDN::getAttributeValues)
                .map(values -> values[0])
                .collect(Collectors.joining("."));
    }
}
