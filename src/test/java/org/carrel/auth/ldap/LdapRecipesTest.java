package org.carrel.auth.ldap;

import static org.assertj.core.api.Assertions.assertThat;

import com.unboundid.ldap.listener.InMemoryDirectoryServer;
import com.unboundid.ldap.listener.InMemoryDirectoryServerConfig;
import com.unboundid.ldap.listener.InMemoryListenerConfig;
import com.unboundid.ldap.sdk.Attribute;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.carrel.auth.Authenticator.Credentials;
import org.carrel.auth.Authenticator.Verdict;
import org.carrel.auth.SubjectLookup.Status;
import org.carrel.config.LdapSettings;
import org.carrel.config.ProviderSettings;
import org.carrel.domain.user.Claims;
import org.carrel.support.SignInRecipes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the guide's example configurations against in-memory directories that are structured like FreeIPA and Active
/// Directory.
class LdapRecipesTest {
    private static final String BASE = "dc=lab,dc=example";

    @TempDir
    Path directory;

    private InMemoryDirectoryServer server;

    private void start(Attribute... rootAttributes) throws Exception {
        InMemoryDirectoryServerConfig config = new InMemoryDirectoryServerConfig(BASE);
        config.setListenerConfigs(
                InMemoryListenerConfig.createLDAPConfig("ldap", InetAddress.getLoopbackAddress(), 0, null));
        config.setSchema(null);
        config.setGenerateOperationalAttributes(false);
        config.setCustomRootDSEAttributes(List.of(rootAttributes));
        config.addAdditionalBindCredentials("cn=carrel", "secret");
        server = new InMemoryDirectoryServer(config);
        server.add("dn: " + BASE, "objectClass: domain");
        server.startListening();
    }

    @AfterEach
    void stop() {
        server.shutDown(true);
    }

    private void add(String name, String... lines) throws Exception {
        server.add(Stream.concat(Stream.of("dn: " + name + "," + BASE, "objectClass: top"), Stream.of(lines))
                .toArray(String[]::new));
    }

    private LdapProvider provider(String recipe, UnaryOperator<String> changes) throws IOException {
        ProviderSettings settings = SignInRecipes.read(
                recipe,
                directory,
                text -> changes.apply(text)
                        .replaceFirst("servers: .*", "servers: ldap://127.0.0.1:" + server.getListenPort())
                        .replaceFirst("ca-file: .*", "insecure: true")
                        .replaceFirst("bind: .*", "bind: cn=carrel"));
        return new LdapProvider(settings.id(), (LdapSettings) settings.mechanism(), InstantSource.system());
    }

    private static Claims signIn(LdapProvider provider) {
        assertThat(provider.findProblems()).isEmpty();
        Verdict verdict = provider.authenticate(new Credentials("ada", "right"));
        assertThat(verdict).isInstanceOf(Verdict.ExternallyAuthenticated.class);
        return ((Verdict.ExternallyAuthenticated) verdict).claims();
    }

    @Test
    void freeipa_works_with_its_recipe_and_with_the_defaults() throws Exception {
        start();
        for (String branch : List.of("cn=accounts", "cn=users,cn=accounts", "cn=groups,cn=accounts", "cn=compat"))
            add(branch);
        add("uid=ada,cn=compat", "objectClass: posixAccount", "uid: ada");
        add("uid=ada,cn=users,cn=accounts", "objectClass: person", "uid: ada", "ipaUniqueID: 7", "userPassword: right");
        add("cn=statistics,cn=groups,cn=accounts", "cn: statistics", "member: uid=ada,cn=users,cn=accounts," + BASE);
        Claims ada = signIn(provider("freeipa", text -> text));
        assertThat(ada.groups().orElseThrow()).contains("statistics");

        LdapProvider defaults = provider(
                "freeipa", text -> text.replace("cn=users,cn=accounts,", "").replace("id: ipaUniqueID", ""));
        assertThat(signIn(defaults)).isEqualTo(ada);
        assertThat(defaults.find(ada.subject(), Optional.empty())).isInstanceOf(Status.Active.class);
        add("uid=ada", "objectClass: person", "uid: ada");
        assertThat(defaults.findProblems()).singleElement().asString().contains("several LDAP entries", "`base`");
    }

    @Test
    void active_directory_groups_include_the_primary_group_and_the_groups_that_contain_it() throws Exception {
        start(new Attribute("supportedCapabilities", "1.2.840.113556.1.4.800"));
        add("ou=Groups");
        add(
                "cn=ada",
                "objectClass: user",
                "objectCategory: person",
                "sAMAccountName: ada",
                "objectGUID: 7",
                "userPassword: right",
                "primaryGroupID: 513",
                sid("4f040000"));
        add("cn=Domain Users", "sAMAccountName: Domain Users", sid("01020000"));
        add("cn=Domain Admins", "sAMAccountName: Domain Admins", sid("00020000"));
        add("cn=all,ou=Groups", "sAMAccountName: all", "member: cn=Domain Users," + BASE);
        assertThat(signIn(provider("windows", text -> text)).groups().orElseThrow())
                .contains("Domain Users", "all")
                .doesNotContain("Domain Admins");
        LdapProvider narrow = provider("windows", text -> text + "      groups-from: ou=Groups," + BASE);
        assertThat(signIn(narrow).groups().orElseThrow()).contains("all").doesNotContain("Domain Users");
    }

    private static String sid(String relativeId) {
        return "objectSid:: "
                + Base64.getEncoder().encodeToString(HexFormat.of().parseHex("010200000000000515000000" + relativeId));
    }
}
