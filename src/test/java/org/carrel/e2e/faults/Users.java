package org.carrel.e2e.faults;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.e2e.SimpleHttp;
import org.carrel.e2e.faults.Gateway.Response;

/// The actions on accounts, groups and credentials.
record Users(Model model, Picker pick) {
    /// The list is short, so that new users often get the name of a removed user.
    private static final List<String> NAMES = List.of("kim", "lia", "max", "noa", "uli");

    /// Avoids a name that the other side of a partition has just added, because one of the users would be renamed.
    String addUser(Gateway at) throws Exception {
        Set<String> taken = new HashSet<>();
        for (Account it : model.accounts) if (it.exists.isGrantedAt(at) || it.exists.isGranted()) taken.add(it.name);
        return addUser(at, pick.any(NAMES, name -> !taken.contains(name)));
    }

    String addUser(Gateway at, String name) throws Exception {
        Account user = new Account(name, model.nextNumber(), newPassword(), at);
        Map<String, ?> body = Map.of(
                "user",
                user.name,
                "password",
                user.password,
                "groups",
                List.of("publishers", Account.TEAM, Account.STAFF, user.classGroup()));
        at.withAdminPassword("POST", "users", body).require();
        model.accounts.add(user);
        Log.line("%s: added %s", at, user);
        signIn(at, user);
        return createToken(at, user);
    }

    String removeUser(Gateway at, Account user) throws Exception {
        at.withAdminPassword("DELETE", "users/" + user.name, Map.of()).requireRevoked();
        user.exists.set(at, false);
        return "removed " + user;
    }

    String setEnabled(Gateway at, Account user, boolean enabled) throws Exception {
        change(at, user, enabled ? "enable" : "disable", Map.of()).requireChange(enabled);
        user.enabled.set(at, enabled);
        user.mayBeSignedOut = true;
        return (enabled ? "enabled " : "disabled ") + user;
    }

    String changeGroup(Gateway at, Account user, String group) throws Exception {
        boolean joins = !user.member(group).isGrantedAt(at);
        change(at, user, "groups", Map.of(joins ? "add" : "remove", List.of(group)))
                .requireChange(joins);
        user.member(group).set(at, joins);
        return (joins ? "added %s to %s" : "removed %s from %s").formatted(user, group);
    }

    String setPassword(Gateway at, Account user) throws Exception {
        String password = newPassword();
        change(at, user, "password", Map.of("password", password)).require();
        user.setPasswordAt(at, password);
        return "set the password of " + user;
    }

    String changeOwnPassword(Gateway at, Account user) throws Exception {
        String password = newPassword();
        at.send(SimpleHttp.basic(user.name, user.password), "POST", "me/password", Map.of("password", password))
                .require();
        user.setPasswordAt(at, password);
        return user + " changed the password";
    }

    String resetPassword(Gateway at, Account user) throws Exception {
        String password = newPassword();
        at.submit("/invitation", queryOfLink(change(at, user, "invitation", Map.of())) + "&password=" + password);
        user.setPasswordAt(at, password);
        return user + " set a password through a link";
    }

    static String queryOfLink(Response invitation) throws Exception {
        return URI.create(invitation.require().json().get("link").asText()).getRawQuery();
    }

    String createToken(Gateway at, Account user) throws Exception {
        String token = at.createToken(user);
        user.tokens.put(token, Right.grantedAt(at));
        return "created the token " + idOf(token) + " of " + user;
    }

    String revokeToken(Gateway at, Account user) throws Exception {
        String token = user.tokenAt(at).orElseThrow();
        at.send(SimpleHttp.bearer(token), "DELETE", "tokens/" + idOf(token), Map.of())
                .requireRevoked();
        user.tokens.get(token).set(at, false);
        return "revoked the token " + idOf(token) + " of " + user;
    }

    String signIn(Gateway at, Account user) throws Exception {
        user.browsers.put(at.signIn(user), Right.grantedAt(at));
        return "signed in " + user;
    }

    String signOut(Gateway at, Account user) throws Exception {
        change(at, user, "sign-out", Map.of()).requireRevoked();
        user.signOutAt(at);
        return "signed out " + user;
    }

    String signOutBrowser(Gateway at, Account user) throws Exception {
        String cookie =
                pick.any(user.browsers.keySet(), it -> user.browsers.get(it).isGrantedAt(at));
        String csrf = at.send(Map.of("Cookie", cookie), "GET", "me", Map.of())
                .require()
                .json()
                .get("csrf")
                .asText();
        Map<String, String> headers =
                Map.of("Cookie", cookie, "Origin", at.node().portal(), ApiProtocol.CSRF_HEADER, csrf);
        at.send(headers, "POST", "/sign-out", Map.of()).requireRevoked();
        user.browsers.get(cookie).set(at, false);
        return "signed out a browser of " + user;
    }

    private static Response change(Gateway at, Account user, String what, Map<String, ?> body) throws Exception {
        return at.withAdminPassword("POST", "users/" + user.name + "/" + what, body);
    }

    private String newPassword() {
        return "quiet-desk-number-" + model.nextNumber();
    }

    static String idOf(String token) throws Exception {
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
        return Base64.getUrlEncoder().encodeToString(hash).substring(0, 12);
    }
}
