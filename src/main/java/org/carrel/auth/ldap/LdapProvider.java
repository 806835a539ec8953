package org.carrel.auth.ldap;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.RDN;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchResultEntry;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.carrel.auth.PasswordProvider;
import org.carrel.auth.ldap.LdapUserSearch.Found;
import org.carrel.config.LdapSettings;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;

/// Authenticates users against an LDAP directory. Carrel searches for the entered name, and then binds as the entry
/// that it found.
///
/// For an unknown name, Carrel binds as a nonexistent entry, so that the response time does not reveal which users
/// exist.
public final class LdapProvider implements PasswordProvider {
    private final ProviderId id;
    private final LdapSettings settings;
    private final InstantSource time;
    private final LdapServers servers;

    public LdapProvider(ProviderId id, LdapSettings settings, InstantSource time) {
        this.id = id;
        this.settings = settings;
        this.time = time;
        servers = new LdapServers(settings, time);
    }

    @Override
    public ProviderId id() {
        return id;
    }

    @Override
    public Verdict authenticate(Credentials credentials) {
        if (credentials.password().isEmpty()) return new Verdict.Rejected("no password");
        AtomicBoolean isPasswordSent = new AtomicBoolean();
        try {
            return servers.execute(connection -> checkCredentials(connection, credentials, isPasswordSent));
        } catch (LDAPException failed) {
            return new Verdict.Unreachable(LdapFailures.describe(failed), isPasswordSent.get());
        }
    }

    private Verdict checkCredentials(LDAPConnection connection, Credentials credentials, AtomicBoolean isPasswordSent)
            throws LDAPException {
        LdapUserSearch userSearch = new LdapUserSearch(settings, connection);
        Found found = userSearch.findByName(credentials.name());
        isPasswordSent.set(true);
        return switch (found) {
            case Found.Nobody() -> {
                LdapPasswordCheck.check(connection, decoyDn(), credentials.password());
                yield new Verdict.UnknownUser();
            }
            case Found.Several(var names) -> new Verdict.Rejected(ambiguousNameMessage(names));
            case Found.One(var entry) -> {
                Optional<Verdict> rejection =
                        LdapPasswordCheck.check(connection, entry.getDN(), credentials.password());
                if (rejection.isPresent()) yield rejection.get();
                Optional<String> disabledReason = LdapAccountState.disabledReason(entry, time.instant());
                if (disabledReason.isPresent()) yield new Verdict.Blocked(Restriction.ACCOUNT, disabledReason.get());
                servers.bindServiceAccount(connection);
                yield new Verdict.ExternallyAuthenticated(claims(userSearch, entry));
            }
        };
    }

    @Override
    public Status find(Subject subject, Optional<String> refreshToken) {
        try {
            return servers.execute(connection -> status(connection, subject));
        } catch (LDAPException failed) {
            return new Status.Unreachable(LdapFailures.describe(failed));
        }
    }

    private Status status(LDAPConnection connection, Subject subject) throws LDAPException {
        LdapUserSearch userSearch = new LdapUserSearch(settings, connection);
        return switch (userSearch.findBySubject(subject)) {
            case Found.Nobody() -> new Status.Disabled("the user's entry no longer exists in the directory");
            case Found.Several _ -> new Status.Unknown();
            case Found.One(var entry) -> {
                Optional<String> disabledReason = LdapAccountState.disabledReason(entry, time.instant());
                yield disabledReason.isPresent()
                        ? new Status.Disabled(disabledReason.get())
                        : new Status.Active(claims(userSearch, entry), Optional.empty());
            }
        };
    }

    @Override
    public List<String> findProblems() {
        List<String> faults = new ArrayList<>();
        for (String server : settings.servers()) {
            try {
                servers.execute(server, this::checkServer).ifPresent(reason -> faults.add(server + ": " + reason));
            } catch (LDAPException failed) {
                faults.add(server + ": " + LdapFailures.describe(failed));
            }
        }
        return faults;
    }

    private Optional<String> checkServer(LDAPConnection connection) throws LDAPException {
        LdapUserSearch userSearch = new LdapUserSearch(settings, connection);
        Found sample = userSearch.findAny();
        if (sample instanceof Found.Several(var names)) return Optional.of(ambiguousNameMessage(names));
        if (!(sample instanceof Found.One(var entry)))
            return Optional.of("no users were found under `base`; check `filter`, and"
                    + " check that the `bind` account has read permission");
        // This call throws if the user's ID or groups cannot be read, which would also prevent a sign-in.
        claims(userSearch, entry);
        return Optional.empty();
    }

    @Override
    public UserLookup lookUpUser(String name) {
        try {
            return servers.execute(connection -> lookUpByName(connection, name));
        } catch (LDAPException failed) {
            return new UserLookup.Unavailable(LdapFailures.describe(failed));
        }
    }

    private UserLookup lookUpByName(LDAPConnection connection, String name) throws LDAPException {
        LdapUserSearch userSearch = new LdapUserSearch(settings, connection);
        return switch (userSearch.findByName(name)) {
            case Found.Nobody() -> new UserLookup.NotFound();
            case Found.Several(var names) -> new UserLookup.Unavailable(ambiguousNameMessage(names));
            case Found.One(var entry) ->
                new UserLookup.Found(claims(userSearch, entry), LdapAccountState.disabledReason(entry, time.instant()));
        };
    }

    private static String ambiguousNameMessage(List<String> names) {
        return "several LDAP entries have this user name: " + String.join(" and ", names)
                + "; set `base` or `filter` so that only one entry matches";
    }

    private String decoyDn() throws LDAPException {
        return new DN(new RDN("cn", "carrel-nobody"), new DN(settings.base())).toString();
    }

    private Claims claims(LdapUserSearch userSearch, SearchResultEntry entry) throws LDAPException {
        Subject subject = new Subject(id, idOf(entry, userSearch.idAttributes()));
        String name = entry.getAttributeValue(userSearch.usernameAttribute());
        if (name == null)
            throw unreadable(entry, userSearch.usernameAttribute(), "set `username` to a different attribute");
        return new Claims(
                subject,
                name,
                Optional.of(LdapGroupSearch.of(entry, userSearch, time)),
                LdapUserSearch.authorOf(entry));
    }

    private static String idOf(SearchResultEntry entry, List<String> attributes) throws LDAPException {
        return attributes.stream()
                .flatMap(attribute -> LdapEntryId.of(entry, attribute).stream())
                .findFirst()
                .orElseThrow(() -> unreadable(
                        entry,
                        String.join(" or ", attributes),
                        "set `id` to another permanent attribute (FreeIPA: `id: ipaUniqueID` with"
                                + " `base: cn=accounts,…`; 389 Directory Server: `id: nsUniqueId`)"));
    }

    private static LDAPException unreadable(SearchResultEntry entry, String attribute, String advice) {
        return new LDAPException(
                ResultCode.NO_SUCH_ATTRIBUTE,
                entry.getDN() + " has no readable " + attribute + " attribute; give the `bind` account permission to"
                        + " read it, or " + advice);
    }
}
