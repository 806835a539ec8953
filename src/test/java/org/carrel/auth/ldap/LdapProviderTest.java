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
import org.carrel.auth.Authenticator.Bar;
import org.carrel.auth.Authenticator.Credentials;
import org.carrel.auth.Authenticator.Verdict;
import org.carrel.auth.AuthenticatorContract;
import org.carrel.auth.ProviderCheck.Told;
import org.carrel.auth.SubjectLookup.Status;
import org.carrel.config.LdapSettings;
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

/// At a real OpenLDAP.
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
        return at(slapd.encrypted());
    }

    private static LdapProvider at(String... servers) {
        return with(settings("ou=groups," + BASE, Optional.of(slapd.authority()), servers));
    }

    private static LdapProvider with(LdapSettings settings) {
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
        assertThat(verdict).isInstanceOf(Verdict.Vouched.class);
        return ((Verdict.Vouched) verdict).claims();
    }

    @Test
    void name_and_address_are_one_person_in_any_case() {
        Claims ada = claims(signIn(at(slapd.plain()), "ada"));
        assertThat(List.of("ADA", "ada@lab.example", "Ada@LAB.example"))
                .allSatisfy(name ->
                        assertThat(claims(signIn(at(slapd.plain()), name))).isEqualTo(ada));
    }

    @Test
    void groups_count_by_all_ways_and_in_circles_but_only_where_groups_are() {
        assertThat(claims(signIn(at(slapd.encrypted()), "ada")).groups())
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
    void groups_that_cannot_be_read_let_nobody_in() {
        LdapProvider provider = with(settings("ou=gone," + BASE, Optional.of(slapd.authority()), slapd.encrypted()));
        assertThat(signIn(provider, "ada"))
                .isInstanceOfSatisfying(
                        Verdict.Unreachable.class,
                        said -> assertThat(said.why()).contains("`groups-from`"));
    }

    @Test
    void a_name_may_hold_commas_brackets_and_stars() {
        assertThat(claims(signIn(at(slapd.encrypted()), "löve,lace(1)*")).username())
                .isEqualTo("Löve,lace(1)*");
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "a*", "ada)(uid=*", "uid=ada", "LAB\\ada", "uid=ada,ou=people,dc=lab,dc=example"})
    void what_is_typed_is_never_a_pattern(String name) {
        assertThat(signIn(at(slapd.encrypted()), name)).isInstanceOf(Verdict.NotMine.class);
    }

    @Test
    void an_address_that_two_have_lets_neither_in() {
        assertThat(signIn(at(slapd.encrypted()), "shared@lab.example"))
                .isInstanceOfSatisfying(
                        Verdict.Challenge.class,
                        said -> assertThat(said.why())
                                .contains("several LDAP entries")
                                .contains("uid=ben"));
    }

    /// Active Directory has one for each other domain.
    @Test
    void references_to_other_servers_are_passed_over() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            slapd.add("""
                    dn: ou=elsewhere,%1$s
                    objectClass: referral
                    objectClass: extensibleObject
                    ou: elsewhere
                    ref: ldap://127.0.0.1:%2$d/ou=elsewhere,%1$s
                    """.formatted(BASE, other.getLocalPort()));
            claims(signIn(with(settings(BASE, Optional.of(slapd.authority()), slapd.encrypted())), "ada"));
            other.setSoTimeout(1);
            assertThatThrownBy(other::accept)
                    .as("it would be given passwords")
                    .isInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void an_account_that_has_expired_is_told_so_only_with_the_right_password() {
        assertThat(signIn(at(slapd.encrypted()), "ben"))
                .isInstanceOfSatisfying(
                        Verdict.Barred.class, said -> assertThat(said.bar()).isEqualTo(Bar.ACCOUNT));
        assertThat(at(slapd.encrypted()).authenticate(new Credentials("ben", "wrong")))
                .isInstanceOf(Verdict.Challenge.class);
    }

    @Test
    void somebody_is_found_again_by_their_id_under_another_name_until_the_entry_is_gone() throws Exception {
        slapd.add("""
                dn: uid=dora,ou=people,%1$s
                objectClass: inetOrgPerson
                cn: Dora
                sn: D
                userPassword: %2$s
                """.formatted(BASE, PASSWORD));
        LdapProvider provider = at(slapd.encrypted());
        Claims before = claims(signIn(provider, "dora"));
        slapd.rename("uid=dora,ou=people," + BASE, "uid=dorothea");
        assertThat(provider.find(before.subject(), Optional.empty()))
                .isInstanceOfSatisfying(
                        Status.Active.class,
                        now -> assertThat(now.claims())
                                .isEqualTo(new Claims(before.subject(), "dorothea", Optional.of(Set.of()))));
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
        assertThat(signIn(at(slapd.encrypted()), "cleo"))
                .isInstanceOfSatisfying(
                        Verdict.Barred.class, said -> assertThat(said.bar()).isEqualTo(Bar.PASSWORD));
    }

    @Test
    void a_server_whose_certificate_names_another_is_given_no_password() {
        for (String server : List.of(slapd.encrypted(), slapd.plain()))
            assertThat(signIn(at(server.replace("127.0.0.1", "127.0.0.2")), "ada"))
                    .isInstanceOfSatisfying(
                            Verdict.Unreachable.class,
                            said -> assertThat(said.why()).contains("does not match its host name"));
    }

    @Test
    void a_server_whose_certificate_nobody_known_has_signed_is_given_no_password() {
        for (String server : List.of(slapd.encrypted(), slapd.plain()))
            assertThat(signIn(with(settings(BASE, Optional.empty(), server)), "ada"))
                    .isInstanceOfSatisfying(
                            Verdict.Unreachable.class,
                            said -> assertThat(said.why()).contains("`ca-file`"));
    }

    @Test
    void a_server_that_hangs_is_asked_once_and_the_next_one_answers() throws Exception {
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
            LdapProvider provider = at("ldaps://127.0.0.1:" + hung.getLocalPort(), slapd.encrypted());
            for (int i = 0; i < 3; i++) claims(signIn(provider, "ada"));
        }
        assertThat(asked).hasValue(1);
    }

    @Test
    void whoever_sets_it_up_reads_of_each_server_what_is_wrong() {
        assertThat(at(slapd.encrypted()).faults()).isEmpty();
        String gone = "ldaps://127.0.0.1:1";
        assertThat(at(gone, slapd.plain()).faults())
                .singleElement()
                .asString()
                .startsWith(gone + ": ")
                .contains("refused");
    }

    @Test
    void whoever_sets_it_up_sees_what_a_user_would_have() {
        assertThat(at(slapd.encrypted()).tell("ben")).isInstanceOfSatisfying(Told.Somebody.class, ben -> {
            assertThat(ben.claims().groups().orElseThrow()).contains("others");
            assertThat(ben.closed()).isPresent();
        });
        assertThat(at(slapd.encrypted()).tell("nobody-here")).isInstanceOf(Told.Nobody.class);
    }
}
