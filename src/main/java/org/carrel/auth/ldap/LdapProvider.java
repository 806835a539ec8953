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
import org.carrel.auth.PasswordProvider;
import org.carrel.auth.ldap.People.Found;
import org.carrel.config.LdapSettings;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;

/// Sign-in by a directory: Carrel searches for the name that was typed, and signs in as the entry it found.
///
/// For a name that nobody has it signs in too, as an entry that isn't there: the time of an answer doesn't tell who
/// exists.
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
        if (credentials.password().isEmpty()) return new Verdict.Challenge("no password");
        try {
            return servers.ask(connection -> verdict(connection, credentials));
        } catch (LDAPException failed) {
            return new Verdict.Unreachable(LdapFailures.sentence(failed));
        }
    }

    private Verdict verdict(LDAPConnection connection, Credentials credentials) throws LDAPException {
        DirectoryKind kind = DirectoryKind.of(connection);
        People people = new People(settings, kind, connection);
        return switch (people.named(credentials.name())) {
            case Found.Nobody() -> {
                PasswordCheck.objection(connection, nobody(), credentials.password());
                yield new Verdict.NotMine();
            }
            case Found.Several(var names) -> new Verdict.Challenge(several(names));
            case Found.One(var entry) -> {
                Optional<Verdict> objection =
                        PasswordCheck.objection(connection, entry.getDN(), credentials.password());
                if (objection.isPresent()) yield objection.get();
                Optional<String> closed = AccountState.closed(entry, time.instant());
                if (closed.isPresent()) yield new Verdict.Barred(Bar.ACCOUNT, closed.get());
                servers.signIn(connection);
                yield new Verdict.Vouched(claims(connection, people, kind, entry));
            }
        };
    }

    @Override
    public Status find(Subject subject, Optional<String> refreshToken) {
        try {
            return servers.ask(connection -> status(connection, subject));
        } catch (LDAPException failed) {
            return new Status.Unreachable(LdapFailures.sentence(failed));
        }
    }

    private Status status(LDAPConnection connection, Subject subject) throws LDAPException {
        DirectoryKind kind = DirectoryKind.of(connection);
        People people = new People(settings, kind, connection);
        return switch (people.of(subject)) {
            case Found.Nobody() -> new Status.Disabled("the user's entry no longer exists in the directory");
            case Found.Several _ -> new Status.Unknown();
            case Found.One(var entry) -> {
                Optional<String> closed = AccountState.closed(entry, time.instant());
                yield closed.isPresent()
                        ? new Status.Disabled(closed.get())
                        : new Status.Active(claims(connection, people, kind, entry), Optional.empty());
            }
        };
    }

    @Override
    public List<String> faults() {
        List<String> faults = new ArrayList<>();
        for (String server : settings.servers()) {
            try {
                servers.ask(server, this::fault).ifPresent(why -> faults.add(server + ": " + why));
            } catch (LDAPException failed) {
                faults.add(server + ": " + LdapFailures.sentence(failed));
            }
        }
        return faults;
    }

    private Optional<String> fault(LDAPConnection connection) throws LDAPException {
        DirectoryKind kind = DirectoryKind.of(connection);
        People people = new People(settings, kind, connection);
        Found somebody = people.anybody();
        if (somebody instanceof Found.Several(var names)) return Optional.of(several(names));
        if (!(somebody instanceof Found.One(var entry)))
            return Optional.of("no users were found under `base`; check `filter`, and"
                    + " check that the `bind` account has read permission");
        // who can't be told apart, or whose groups can't be read, can't sign in
        claims(connection, people, kind, entry);
        return Optional.empty();
    }

    @Override
    public Told tell(String name) {
        try {
            return servers.ask(connection -> told(connection, name));
        } catch (LDAPException failed) {
            return new Told.Untold(LdapFailures.sentence(failed));
        }
    }

    private Told told(LDAPConnection connection, String name) throws LDAPException {
        DirectoryKind kind = DirectoryKind.of(connection);
        People people = new People(settings, kind, connection);
        return switch (people.named(name)) {
            case Found.Nobody() -> new Told.Nobody();
            case Found.Several(var names) -> new Told.Untold(several(names));
            case Found.One(var entry) ->
                new Told.Somebody(claims(connection, people, kind, entry), AccountState.closed(entry, time.instant()));
        };
    }

    private static String several(List<String> names) {
        return "several LDAP entries have this user name: " + String.join(" and ", names)
                + "; set `base` or `filter` so that only one entry matches";
    }

    private String nobody() throws LDAPException {
        return new DN(new RDN("cn", "carrel-nobody"), new DN(settings.base())).toString();
    }

    private Claims claims(LDAPConnection connection, People people, DirectoryKind kind, SearchResultEntry entry)
            throws LDAPException {
        return new Claims(
                new Subject(id, idOf(entry, people.ids())),
                Optional.ofNullable(entry.getAttributeValue(people.username()))
                        .orElseThrow(
                                () -> unreadable(entry, people.username(), "set `username` to a different attribute")),
                Optional.of(Groups.of(entry, connection, kind, settings.groupsFrom(), time)));
    }

    private static String idOf(SearchResultEntry entry, List<String> attributes) throws LDAPException {
        return attributes.stream()
                .flatMap(attribute -> EntryId.of(entry, attribute).stream())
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
