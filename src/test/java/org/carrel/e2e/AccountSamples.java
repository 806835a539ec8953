package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.RunningCarrel.PASSWORD;
import static org.carrel.e2e.RunningRelease.ADMIN_PASSWORD;
import static org.carrel.e2e.RunningRelease.API;
import static org.carrel.e2e.RunningRelease.DIRECTORY;
import static org.carrel.e2e.RunningRelease.json;
import static org.carrel.e2e.SimpleHttp.basic;
import static org.carrel.e2e.SimpleHttp.bearer;
import static org.carrel.e2e.SimpleHttp.with;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.carrel.auth.Revocations;
import org.carrel.base.Digests;
import org.carrel.base.json.Json;
import org.carrel.e2e.StoredState.Check;
import org.carrel.support.SigningClient;
import org.carrel.support.Slapd;

/// Makes a release store one of everything about users, their credentials and their quotas.
record AccountSamples(RunningRelease release) {
    private static final String NEW_PASSWORD = "a throwaway test password";

    void store() {
        assertAll(
                this::storeTokens,
                this::storeSignOut,
                this::storeUsers,
                this::storeProfile,
                this::storeRevokedAccess,
                this::storeRemovedUsers,
                this::storeQuotaGrant,
                this::storeLastSeen);
    }

    void storeProviderUser(Slapd ldap) throws Exception {
        ldap.add("""
                dn: uid=kim,%s
                objectClass: inetOrgPerson
                cn: Kim Example
                sn: Example
                mail: kim@lab.example
                userPassword: %s
                """.formatted(Slapd.BASE, PASSWORD));
        signIn("kim");
        release.expect("a user of an identity provider", "/users", "'user':'kim','groups':[],'from':'lab'");
    }

    /// Users from the users file have no record in the registry that could show the time.
    private void storeLastSeen() throws Exception {
        release.expect(
                "when a user was last seen",
                "/users",
                "'user':'ben','groups':[],'from':'file','state':'active','seen':'2100-03-01");
    }

    private void storeTokens() throws Exception {
        Map<String, String> revoked = bearer(release.carrel.tokenOf("ada", "use"));
        String id =
                release.send("GET", "/tokens", revoked, "").at("/items/0/id").asText();
        Map<String, String> ada = bearer(release.carrel.tokenOf("ada", "use"));
        release.send("DELETE", "/tokens/" + id, ada, "");
        release.expect("a token", "/me", ada, 200, "'user':'ada'");
        release.expect("a revoked token", "/me", revoked, 401);
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        String key = base64.encodeToString(SigningClient.ONE.keys().getPublic().getEncoded());
        String digest = base64.encodeToString(Digests.sha256(SigningClient.ONE.token()));
        release.postWithPassword("/signed-tokens", "{'digest':'%s','publicKey':'%s'}".formatted(digest, key));
    }

    private void storeSignOut() throws Exception {
        release.expect("a signed-in browser", "/me", signIn("ben"), 200, "'user':'ben'");
        release.expect("a sign-out", "/me", signInAndOut(), 401);
    }

    /// Fills the list of sign-outs while the release is stopped, because signing out that often would take too long.
    static void fillSignOuts() throws Exception {
        Instant earlier = RunningRelease.RECORDING_TIME.minus(Duration.ofHours(1));
        List<String> lines = IntStream.range(0, Revocations.MAX_SIGN_OUTS)
                .mapToObj(i -> Json.text(Map.of("key", "s" + i, "value", earlier)))
                .toList();
        Files.write(DIRECTORY.resolve("n/store/sign-outs.jsonl"), lines, StandardOpenOption.APPEND);
    }

    /// The first sign-out replaces the full list with a cutoff time, and the second one compacts the file.
    void storeSignOutCutoff() throws Exception {
        signInAndOut();
        signInAndOut();
    }

    private void storeUsers() throws Exception {
        for (String user : List.of("cleo", "dan"))
            release.send(
                    "POST",
                    "/users",
                    ADMIN_PASSWORD,
                    "{'user':'%s','groups':['stats'],'password':'%s'}".formatted(user, NEW_PASSWORD));
        release.send("POST", "/users/dan/disable", ADMIN_PASSWORD, "{}");
        String link = release.send("POST", "/users", ADMIN_PASSWORD, "{'user':'evelyn'}")
                .get("link")
                .asText();
        release.expect(
                "added users",
                "/users",
                release.admin(),
                200,
                "'user':'cleo'",
                "'stats'",
                "'user':'evelyn'",
                "'state':'disabled'");
        String scopes = json("{'scopes':['use']}");
        release.expect(new Check(
                "an added user's password", API + "/tokens", basic("cleo", NEW_PASSWORD), scopes, 201, List.of()));
        release.expect(
                new Check("a disabled user", API + "/tokens", basic("dan", NEW_PASSWORD), scopes, 401, List.of()));
        String page = link.substring(link.indexOf("/invitation"));
        release.expect(new Check("an invitation", page, Map.of(), "", 200, List.of("evelyn")));
    }

    private void storeProfile() throws Exception {
        release.upload(
                "/roster?apply=true&mail=true&groups=stats",
                ADMIN_PASSWORD,
                "text/csv",
                "user,name,email\nzoe,Zoë Example,zoe@lab.example\n".getBytes(StandardCharsets.UTF_8));
        release.expect("a name and an address", "/users", "Zoë Example", "zoe@lab.example");
        addUser("ida@lab.example", "stats");
        release.send("POST", "/me/email", basic("ida@lab.example", PASSWORD), "{'address':'ida@lab.example'}");
        release.expect("an address for reset links", "/me/email", signIn("ida@lab.example"), 200, "resetAddress");
    }

    private void storeRevokedAccess() throws Exception {
        addUser("finn", "stats");
        Map<String, String> browser = signIn("finn");
        release.postWithPassword("/users/finn/sign-out", "{}");
        release.expect("a sign-out of all browsers", "/me", browser, 401);

        String revoked = inviteGroup();
        release.send("DELETE", "/open-invitations/stats", ADMIN_PASSWORD, "");
        release.expect(new Check("a group's invitation", inviteGroup(), Map.of(), "", 200, List.of()));
        release.expect(new Check("a revoked invitation", revoked, Map.of(), "", 410, List.of()));
    }

    private String inviteGroup() throws Exception {
        String link = release.postWithPassword("/open-invitations", "{'group':'stats','places':50}")
                .get("link")
                .asText();
        return link.substring(link.indexOf("/invitation"));
    }

    private void storeRemovedUsers() throws Exception {
        for (String user : List.of("fay", "gus", "hal", "ivy")) {
            addUser(user, "class-of-" + user);
            release.writeFile(user, "thesis.txt", "by " + user);
        }
        release.command(
                "end-term",
                "class-of-fay",
                "--archive",
                DIRECTORY.resolve("archive").toString(),
                "--yes");
        release.expect("the end of a term with an archive", "/me", release.as("fay"), 401);
        release.command("end-term", "class-of-gus", "--delete", "--yes");
        release.expect("the end of a term", "/me", release.as("gus"), 401);
        release.send("DELETE", "/users/hal", ADMIN_PASSWORD, "");
        release.expect("a removed user", "/me", release.as("hal"), 401);
        release.send("DELETE", "/users/ivy", ADMIN_PASSWORD, "");
        addUser("joy", "staff");
        release.postWithPassword("/users/ivy/hand-over", "{'to':'joy'}");
        release.expect(
                "a home that was handed over", "/files/content?path=thesis.txt", release.as("joy"), 200, "by ivy");
    }

    private void storeQuotaGrant() throws Exception {
        release.post("/quotas/ada/grants", "{'sessions':17,'expiresIn':86400}");
        release.expect("a quota grant", "/quotas/ada", "'sessions':17");
    }

    private void addUser(String user, String group) throws Exception {
        release.postWithPassword(
                "/users", "{'user':'%s','groups':['%s'],'password':'%s'}".formatted(user, group, PASSWORD));
    }

    private Map<String, String> signInAndOut() throws Exception {
        Map<String, String> browser = signIn("ben");
        String csrf = release.send("GET", "/me", browser, "").path("csrf").asText();
        Map<String, String> headers = with(with(browser, "X-Carrel-Token", csrf), "Origin", release.carrel.portal());
        var response = release.http.send("POST", "/sign-out", headers, "{}");
        assertThat(response.statusCode()).as(response.body()).isLessThan(400);
        return browser;
    }

    private Map<String, String> signIn(String user) throws Exception {
        var response = release.http.send("POST", "/sign-in", form(Map.of()), "user=" + user + "&password=" + PASSWORD);
        String cookie =
                response.headers().firstValue("Set-Cookie").orElseThrow(() -> new AssertionError(response.body()));
        return Map.of("Cookie", cookie.substring(0, cookie.indexOf(';')));
    }

    private Map<String, String> form(Map<String, String> headers) {
        return with(
                with(headers, "Content-Type", "application/x-www-form-urlencoded"), "Origin", release.carrel.portal());
    }
}
