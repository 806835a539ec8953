package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.support.Needs.Thing.PERL;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.carrel.auth.Authenticator.Credentials;
import org.carrel.auth.Authenticator.Restriction;
import org.carrel.auth.Authenticator.Verdict;
import org.carrel.auth.SubjectLookup.Status;
import org.carrel.auth.ldap.LdapProvider;
import org.carrel.config.LdapSettings;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.ProviderId;
import org.carrel.support.Needs;
import org.carrel.support.SambaDirectory;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The scenario `active-directory`: users sign in against Samba, which runs as a real Active Directory server.
@Needs(PERL)
@LongScenario("active-directory")
class ActiveDirectoryTest extends DirectoryContract {
    private static final String BASE = "DC=lab,DC=example";
    private static final String SERVICE = "administrator@lab.example";

    @TempDir
    private static Path directory;

    private static SambaDirectory samba;

    @BeforeAll
    static void open() throws Exception {
        samba = SambaDirectory.open(directory);
        for (String user : List.of("cleo", "dora", "evan", "finn"))
            samba.tool("user", "create", user, RunningCarrel.PASSWORD);
        for (String group : List.of("inner", "stats")) samba.tool("group", "add", group);
        samba.tool("group", "addmembers", "inner", "cleo");
        samba.tool("group", "addmembers", "stats", "inner");
    }

    @AfterAll
    static void close() throws Exception {
        if (samba != null) samba.close();
    }

    @Override
    String providerSettings() {
        return """
                      servers: ["ldaps://localhost"]
                      base: %s
                      bind: %s
                """.formatted(BASE, SERVICE);
    }

    @Override
    Path caCertificate() {
        return samba.authority();
    }

    @Override
    String password() {
        return SambaDirectory.PASSWORD;
    }

    @Override
    List<String> spellings() {
        return List.of("LAB\\cleo", "cleo@lab.example", "cleo");
    }

    private static LdapProvider ldapProvider() throws Exception {
        return new LdapProvider(
                new ProviderId("lab"),
                new LdapSettings(
                        List.of("ldaps://localhost"),
                        false,
                        Optional.of(samba.authority()),
                        Optional.of(SERVICE),
                        Optional.of(Files.writeString(directory.resolve("password"), SambaDirectory.PASSWORD)),
                        BASE,
                        BASE,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()),
                InstantSource.system());
    }

    private static Verdict signIn(String name) throws Exception {
        return ldapProvider().authenticate(new Credentials(name, RunningCarrel.PASSWORD));
    }

    @Test
    void a_name_from_another_domain_is_unknown() throws Exception {
        assertThat(signIn("OTHER\\dora")).isInstanceOf(Verdict.UnknownUser.class);
        assertThat(signIn("LAB\\dora")).isInstanceOf(Verdict.ExternallyAuthenticated.class);
    }

    @Test
    void a_disabled_user_is_rejected_at_sign_in_and_detected_by_later_checks() throws Exception {
        Claims evan = ((Verdict.ExternallyAuthenticated) signIn("evan")).claims();
        assertThat(ldapProvider().find(evan.subject(), Optional.empty())).isInstanceOf(Status.Active.class);
        samba.tool("user", "disable", "evan");
        assertThat(signIn("evan"))
                .isInstanceOfSatisfying(
                        Verdict.Blocked.class,
                        verdict -> assertThat(verdict.restriction()).isEqualTo(Restriction.ACCOUNT));
        assertThat(ldapProvider().find(evan.subject(), Optional.empty())).isInstanceOf(Status.Disabled.class);
    }

    @Test
    void rejects_a_password_that_must_be_changed_first() throws Exception {
        samba.tool(
                "user",
                "setpassword",
                "finn",
                "--newpassword=" + RunningCarrel.PASSWORD,
                "--must-change-at-next-login");
        assertThat(signIn("finn"))
                .isInstanceOfSatisfying(
                        Verdict.Blocked.class,
                        verdict -> assertThat(verdict.restriction()).isEqualTo(Restriction.PASSWORD));
    }

    @Test
    void check_shows_directory_groups_and_locally_assigned_groups() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.upWithSettings(this::writeSettings)) {
            assertThat(carrel.command("check", "--user", "LAB\\cleo").output())
                    .containsPattern("groups at the provider: .*inner")
                    .contains(
                            "lab.groups: stats\n",
                            "user name in Carrel after the first sign-in: cleo\n",
                            "apps: lab\n");
            carrel.token("dora");
            carrel.command("user", "groups", "dora", "--add", "stats");
            assertThat(carrel.command("check", "--user", "dora@lab.example").output())
                    .contains("lab.groups: none\n", "user name in Carrel: dora\n", "apps: lab\n");
        }
    }

    @Test
    void group_limits_apply_to_members_of_directory_groups() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.upWithSettings((place, port) -> {
            writeSettings(place, port);
            Files.writeString(
                    place.resolve("carrel.yaml"), "groups: {stats: {per-user: 1}}\n", StandardOpenOption.APPEND);
        })) {
            carrel.start("cleo", "lab", "default");
            var refused = carrel.send("cleo", "POST", "/api/v1/sessions", "{\"app\":\"lab\",\"name\":\"second\"}");
            assertThat(refused.body()).contains("limited", "\"status\":409");
        }
    }

    @Test
    void the_settings_have_no_problems() throws Exception {
        assertThat(ldapProvider().findProblems()).isEmpty();
    }

    @Test
    void groups_include_the_primary_group_and_distribution_groups() throws Exception {
        samba.tool("group", "add", "everybody", "--group-type=Distribution");
        samba.tool("group", "addmembers", "everybody", "Domain Users");
        assertThat(((Verdict.ExternallyAuthenticated) signIn("dora"))
                        .claims()
                        .groups()
                        .orElseThrow())
                .contains("Domain Users", "everybody")
                .doesNotContain("stats");
    }
}
