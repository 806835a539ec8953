package org.carrel.auth.ldap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.carrel.support.Needs.Thing.SLAPD;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.auth.Authenticator;
import org.carrel.auth.Authenticator.Credentials;
import org.carrel.auth.Authenticator.Restriction;
import org.carrel.auth.Authenticator.Verdict;
import org.carrel.auth.AuthenticatorContract;
import org.carrel.auth.ProviderCheck.UserLookup;
import org.carrel.auth.SubjectLookup.Status;
import org.carrel.config.LdapSettings;
import org.carrel.domain.user.Author;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.ProviderId;
import org.carrel.support.Needs;
import org.carrel.support.Slapd;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the LDAP provider against a real OpenLDAP server.
@Needs(SLAPD)
class LdapProviderTest extends AuthenticatorContract {
    private static final String BASE = Slapd.BASE;

    @TempDir
    private static Path directory;

    private static Slapd slapd;
    private static Path password;

    @BeforeAll
    static void open() throws Exception {
        slapd = Slapd.open(directory);
        password = Files.writeString(directory.resolve("password"), Slapd.PASSWORD + "\n");
        slapd.add("""
                dn: ou=people,%1$s
                objectClass: organizationalUnit

                dn: ou=groups,%1$s
                objectClass: organizationalUnit

                dn: uid=ada,ou=people,%1$s
                objectClass: inetOrgPerson
                objectClass: posixAccount
                cn: Ada L
                sn: L
                mail: ada@lab.example
                uidNumber: 5001
                gidNumber: 6001
                homeDirectory: /home/ada
                userPassword: %2$s

                dn: cn=Lovelace\\, (Ada) *,ou=people,%1$s
                objectClass: inetOrgPerson
                sn: Lovelace
                uid: Löve,lace(1)*
                mail: shared@lab.example
                userPassword: %2$s

                dn: uid=ben,ou=people,%1$s
                objectClass: inetOrgPerson
                objectClass: shadowAccount
                cn: Ben
                sn: B
                mail: shared@lab.example
                userPassword: %2$s
                shadowExpire: 0

                dn: cn=stats,ou=groups,%1$s
                objectClass: groupOfNames
                member: uid=ada,ou=people,%1$s
                member: cn=circle,ou=groups,%1$s

                dn: cn=staff,ou=groups,%1$s
                objectClass: groupOfUniqueNames
                uniqueMember: cn=stats,ou=groups,%1$s

                dn: cn=circle,ou=groups,%1$s
                objectClass: groupOfNames
                member: cn=staff,ou=groups,%1$s

                dn: cn=files,ou=groups,%1$s
                objectClass: posixGroup
                gidNumber: 6002
                memberUid: ada

                dn: cn=first,ou=groups,%1$s
                objectClass: posixGroup
                gidNumber: 6001

                dn: cn=others,ou=groups,%1$s
                objectClass: groupOfNames
                member: uid=ben,ou=people,%1$s

                dn: cn=admin,ou=people,%1$s
                objectClass: groupOfNames
                member: uid=ada,ou=people,%1$s
                """.formatted(BASE, PASSWORD));
    }

    @AfterAll
    static void close() throws Exception {
        if (slapd != null) slapd.close();
    }

    @Override
    protected Authenticator authenticator() {
        return providerAt(slapd.encrypted());
    }

    private static LdapProvider providerAt(String... servers) {
        return providerWith(settings("ou=groups," + BASE, Optional.of(slapd.authority()), servers));
    }

    private static LdapProvider providerWith(LdapSettings settings) {
        return new LdapProvider(new ProviderId("lab"), settings, InstantSource.system());
    }

    private static LdapSettings settings(String groupsFrom, Optional<Path> authority, String... servers) {
        return new LdapSettings(
                List.of(servers),
                false,
                authority,
                Optional.of(Slapd.ROOT),
                Optional.of(password),
                BASE,
                groupsFrom,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private static Verdict signIn(LdapProvider provider, String name) {
        return provider.authenticate(new Credentials(name, PASSWORD));
    }

    private static Claims claims(Verdict verdict) {
        assertThat(verdict).isInstanceOf(Verdict.ExternallyAuthenticated.class);
        return ((Verdict.ExternallyAuthenticated) verdict).claims();
    }

    @Test
    void user_name_and_email_address_identify_the_same_user_ignoring_case() {
        Claims ada = claims(signIn(providerAt(slapd.plain()), "ada"));
        assertThat(List.of("ADA", "ada@lab.example", "Ada@LAB.example"))
                .allSatisfy(name -> assertThat(claims(signIn(providerAt(slapd.plain()), name)))
                        .isEqualTo(ada));
    }

    @Test
    void resolves_all_group_types_and_cycles_but_only_under_the_group_base() {
        assertThat(claims(signIn(providerAt(slapd.encrypted()), "ada")).groups())
                .contains(Set.of(
                        "stats",
                        "staff",
                        "circle",
                        "files",
                        "first",
                        "cn=stats,ou=groups," + BASE,
                        "cn=staff,ou=groups," + BASE,
                        "cn=circle,ou=groups," + BASE,
                        "cn=files,ou=groups," + BASE,
                        "cn=first,ou=groups," + BASE));
    }

    @Test
    void sign_in_fails_if_the_groups_cannot_be_read() {
        LdapProvider provider =
                providerWith(settings("ou=gone," + BASE, Optional.of(slapd.authority()), slapd.encrypted()));
        assertThat(signIn(provider, "ada"))
                .isInstanceOfSatisfying(
                        Verdict.Unreachable.class,
                        result -> assertThat(result.reason()).contains("`groups-from`"));
    }

    @Test
    void a_name_may_contain_commas_parentheses_and_asterisks() {
        assertThat(claims(signIn(providerAt(slapd.encrypted()), "löve,lace(1)*"))
                        .username())
                .isEqualTo("Löve,lace(1)*");
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "a*", "ada)(uid=*", "uid=ada", "LAB\\ada", "uid=ada,ou=people,dc=lab,dc=example"})
    void the_entered_name_is_never_interpreted_as_a_filter(String name) {
        assertThat(signIn(providerAt(slapd.encrypted()), name)).isInstanceOf(Verdict.UnknownUser.class);
    }

    @Test
    void rejects_an_email_address_that_two_users_share() {
        assertThat(signIn(providerAt(slapd.encrypted()), "shared@lab.example"))
                .isInstanceOfSatisfying(
                        Verdict.Rejected.class,
                        result -> assertThat(result.reason())
                                .contains("several LDAP entries")
                                .contains("uid=ben"));
    }

    /// Active Directory returns a referral for every other domain.
    @Test
    void ignores_referrals_to_other_servers() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            slapd.add("""
                    dn: ou=elsewhere,%1$s
                    objectClass: referral
                    objectClass: extensibleObject
                    ou: elsewhere
                    ref: ldap://127.0.0.1:%2$d/ou=elsewhere,%1$s
                    """.formatted(BASE, other.getLocalPort()));
            claims(signIn(providerWith(settings(BASE, Optional.of(slapd.authority()), slapd.encrypted())), "ada"));
            other.setSoTimeout(1);
            assertThatThrownBy(other::accept)
                    .as("it would be given passwords")
                    .isInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void account_expiry_is_reported_only_with_the_correct_password() {
        assertThat(signIn(providerAt(slapd.encrypted()), "ben"))
                .isInstanceOfSatisfying(
                        Verdict.Blocked.class,
                        result -> assertThat(result.restriction()).isEqualTo(Restriction.ACCOUNT));
        assertThat(providerAt(slapd.encrypted()).authenticate(new Credentials("ben", "wrong")))
                .isInstanceOf(Verdict.Rejected.class);
    }

    @Test
    void finds_a_renamed_user_by_id_until_the_entry_is_deleted() throws Exception {
        slapd.add("""
                dn: uid=dora,ou=people,%1$s
                objectClass: inetOrgPerson
                cn: Dora
                mail: dora@lab.example
                sn: D
                userPassword: %2$s
                """.formatted(BASE, PASSWORD));
        LdapProvider provider = providerAt(slapd.encrypted());
        Claims before = claims(signIn(provider, "dora"));
        slapd.rename("uid=dora,ou=people," + BASE, "uid=dorothea");
        assertThat(provider.find(before.subject(), Optional.empty()))
                .isInstanceOfSatisfying(
                        Status.Active.class,
                        now -> assertThat(now.claims())
                                .isEqualTo(new Claims(
                                        before.subject(),
                                        "dorothea",
                                        Optional.of(Set.of()),
                                        new Author("Dora", "dora@lab.example"))));
        slapd.delete("uid=dorothea,ou=people," + BASE);
        assertThat(provider.find(before.subject(), Optional.empty())).isInstanceOf(Status.Disabled.class);
    }

    @Test
    void a_password_that_was_reset_must_be_changed_first() throws Exception {
        slapd.add("""
                dn: cn=policy,%1$s
                objectClass: device
                objectClass: pwdPolicy
                pwdAttribute: userPassword
                pwdMustChange: TRUE

                dn: uid=cleo,ou=people,%1$s
                objectClass: inetOrgPerson
                cn: Cleo
                sn: C
                userPassword: %2$s
                pwdPolicySubentry: cn=policy,%1$s
                """.formatted(BASE, PASSWORD));
        slapd.change("uid=cleo,ou=people," + BASE, "add: pwdReset", "pwdReset: TRUE");
        assertThat(signIn(providerAt(slapd.encrypted()), "cleo"))
                .isInstanceOfSatisfying(
                        Verdict.Blocked.class,
                        result -> assertThat(result.restriction()).isEqualTo(Restriction.PASSWORD));
    }

    @Test
    void sends_no_password_if_the_certificate_does_not_match_the_host() {
        for (String server : List.of(slapd.encrypted(), slapd.plain()))
            assertThat(signIn(providerAt(server.replace("127.0.0.1", "127.0.0.2")), "ada"))
                    .isInstanceOfSatisfying(
                            Verdict.Unreachable.class,
                            result -> assertThat(result.reason()).contains("does not match its host name"));
    }

    @Test
    void sends_no_password_if_the_certificate_is_untrusted() {
        for (String server : List.of(slapd.encrypted(), slapd.plain()))
            assertThat(signIn(providerWith(settings(BASE, Optional.empty(), server)), "ada"))
                    .isInstanceOfSatisfying(
                            Verdict.Unreachable.class,
                            result -> assertThat(result.reason()).contains("`ca-file`"));
    }

    @Test
    void tries_a_hanging_server_once_and_then_uses_the_next_server() throws Exception {
        AtomicInteger asked = new AtomicInteger();
        try (ServerSocket hung = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> {
                List<Socket> held = new ArrayList<>();
                try {
                    while (true) {
                        held.add(hung.accept());
                        asked.incrementAndGet();
                    }
                } catch (IOException closed) {
                    assertThat(held).isNotEmpty();
                }
            });
            LdapProvider provider = providerAt("ldaps://127.0.0.1:" + hung.getLocalPort(), slapd.encrypted());
            for (int i = 0; i < 3; i++) claims(signIn(provider, "ada"));
        }
        assertThat(asked).hasValue(1);
    }

    @Test
    void the_configuration_check_reports_problems_per_server() {
        assertThat(providerAt(slapd.encrypted()).findProblems()).isEmpty();
        String gone = "ldaps://127.0.0.1:1";
        assertThat(providerAt(gone, slapd.plain()).findProblems())
                .singleElement()
                .asString()
                .startsWith(gone + ": ")
                .contains("refused");
    }

    @Test
    void a_diagnostic_lookup_shows_a_users_groups_and_status() {
        assertThat(providerAt(slapd.encrypted()).lookUpUser("ben"))
                .isInstanceOfSatisfying(UserLookup.Found.class, ben -> {
                    assertThat(ben.claims().groups().orElseThrow()).contains("others");
                    assertThat(ben.blockedReason()).isPresent();
                });
        assertThat(providerAt(slapd.encrypted()).lookUpUser("nobody-here")).isInstanceOf(UserLookup.NotFound.class);
    }
}
