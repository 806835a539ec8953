package org.carrel.e2e.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import org.carrel.e2e.PublishClient;
import org.carrel.e2e.SimpleHttp;
import org.carrel.e2e.ThreeMachines;
import org.carrel.e2e.faults.Gateway.Refused;
import org.carrel.e2e.faults.Gateway.Response;
import org.carrel.e2e.faults.Model.App;

/// Performs the actions of users and administrators. An action changes the model only after the cluster has
/// acknowledged it.
final class Actions {
    enum Kind {
        ADD_USER(4),
        REMOVE_USER(1),
        DISABLE(1),
        ENABLE(3),
        CHANGE_GROUPS(2),
        SET_PASSWORD(1),
        CREATE_TOKEN(2),
        REVOKE_TOKEN(2),
        SIGN_IN(2),
        SIGN_OUT(1),
        PUBLISH(2),
        CHANGE_AUDIENCE(4),
        DELETE_APP(1),
        WRITE_FILE(8),
        MOVE_HOME(2);

        private final int weight;

        Kind(int weight) {
            this.weight = weight;
        }
    }

    private static final int MAX_APPS = 4;

    /// How often each kind of action was acknowledged.
    final Map<Kind, Integer> acknowledged = new EnumMap<>(Kind.class);

    private final Model model;
    private final Random random;
    private final List<String> names;
    private final List<Kind> lottery = new ArrayList<>();
    private int serial;

    /// The model has nothing that the action could be applied to.
    private static final class NotApplicable extends Exception {}

    /// @param names the names that random actions give to new users
    Actions(Model model, Random random, List<String> names) {
        this.names = names;
        this.model = model;
        this.random = random;
        for (Kind kind : Kind.values()) for (int i = 0; i < kind.weight; i++) lottery.add(kind);
    }

    void performAny(Gateway at) throws Exception {
        while (!perform(pick(lottery), at)) {}
    }

    /// @return false if the action was not applicable
    boolean perform(Kind kind, Gateway at) throws Exception {
        try {
            Log.line("%s: %s", at, attempt(kind, at));
            acknowledged.merge(kind, 1, Integer::sum);
        } catch (Refused refused) {
            Log.line("%s: %s was refused: %s", at, kind, refused.getMessage());
        } catch (NotApplicable _) {
            return false;
        }
        return true;
    }

    /// @return the line for the action log
    private String attempt(Kind kind, Gateway at) throws Exception {
        return switch (kind) {
            case ADD_USER -> addUser(at, freeName(at));
            case REMOVE_USER -> removeUser(at, pick(model.accountsAt(at)));
            case DISABLE -> setEnabled(at, activeUser(at), false);
            case ENABLE -> setEnabled(at, pick(model.accountsAt(at), it -> !it.enabled.isGrantedAt(at)), true);
            case CHANGE_GROUPS -> changeGroups(at, pick(model.accountsAt(at)));
            case SET_PASSWORD -> setPassword(at, userWithKnownPassword(at));
            case CREATE_TOKEN -> createToken(at, userWithKnownPassword(at));
            case REVOKE_TOKEN -> revokeToken(at, userWithToken(at));
            case SIGN_IN -> signIn(at, userWithKnownPassword(at));
            case SIGN_OUT -> signOut(at, pick(model.accountsAt(at)));
            case PUBLISH -> {
                if (model.appsAt(at).size() >= MAX_APPS) throw new NotApplicable();
                yield publish(at, userWithToken(at));
            }
            case CHANGE_AUDIENCE -> {
                App app = pick(model.appsAt(at));
                yield changeAudience(at, app, pick(model.accountsAt(at), it -> it != app.owner()));
            }
            case DELETE_APP -> deleteApp(at, pick(model.appsAt(at)));
            case WRITE_FILE -> writeFile(at, userWithToken(at));
            case MOVE_HOME -> moveHome(at, pick(model.accountsAt(at), it -> !it.files.isEmpty()));
        };
    }

    /// Avoids a name that the other side of a partition has just added, because one of the users would be
    /// renamed.
    private String freeName(Gateway at) throws NotApplicable {
        Set<String> taken = new HashSet<>();
        for (Account it : model.accounts) if (it.exists.isGrantedAt(at) || it.exists.isGranted()) taken.add(it.name);
        return pick(names, name -> !taken.contains(name));
    }

    String addUser(Gateway at, String name) throws Exception {
        Account user = new Account(name, ++serial, newPassword(), at);
        Map<String, ?> body = Map.of("user", user.name, "password", user.password, "groups", List.of("publishers"));
        at.withAdminPassword("POST", "users", body).require();
        model.accounts.add(user);
        Log.line("%s: added %s", at, user);
        signIn(at, user);
        return createToken(at, user);
    }

    String removeUser(Gateway at, Account user) throws Exception {
        requireRevoked(at.withAdminPassword("DELETE", "users/" + user.name, Map.of()));
        user.exists.set(at, false);
        return "removed " + user;
    }

    String setEnabled(Gateway at, Account user, boolean enabled) throws Exception {
        require(change(at, user, enabled ? "enable" : "disable", Map.of()), enabled);
        user.enabled.set(at, enabled);
        user.mayBeSignedOut = true;
        return (enabled ? "enabled " : "disabled ") + user;
    }

    String changeGroups(Gateway at, Account user) throws Exception {
        boolean admin = !user.admin.isGrantedAt(at);
        require(change(at, user, "groups", Map.of(admin ? "add" : "remove", List.of("admin"))), admin);
        user.admin.set(at, admin);
        return (admin ? "promoted " : "demoted ") + user;
    }

    String setPassword(Gateway at, Account user) throws Exception {
        String password = newPassword();
        change(at, user, "password", Map.of("password", password)).require();
        user.password = password;
        user.hasNewPassword = true;
        user.signOutAt(at);
        return "set the password of " + user;
    }

    String createToken(Gateway at, Account user) throws Exception {
        String token = at.createToken(user);
        user.tokens.put(token, Right.grantedAt(at));
        return "created the token " + idOf(token) + " of " + user;
    }

    String revokeToken(Gateway at, Account user) throws Exception {
        String token = user.tokenAt(at).orElseThrow();
        requireRevoked(at.send(SimpleHttp.bearer(token), "DELETE", "tokens/" + idOf(token), Map.of()));
        user.tokens.get(token).set(at, false);
        return "revoked the token " + idOf(token) + " of " + user;
    }

    String signIn(Gateway at, Account user) throws Exception {
        user.browsers.put(at.signIn(user), Right.grantedAt(at));
        return "signed in " + user;
    }

    String signOut(Gateway at, Account user) throws Exception {
        requireRevoked(change(at, user, "sign-out", Map.of()));
        user.signOutAt(at);
        return "signed out " + user;
    }

    String publish(Gateway at, Account user) throws Exception {
        String token = user.tokenAt(at).orElseThrow();
        var app = at.send(SimpleHttp.bearer(token), "POST", "published", Map.of("name", "report" + ++serial))
                .require()
                .json();
        String guid = app.get("guid").asText();
        Map<String, String> files = Map.of("manifest.json", PublishClient.manifest("static"), "index.html", guid);
        try {
            PublishClient.TaskResult deployment = new PublishClient(at.node().portal(), token).publish(guid, files);
            if (!deployment.succeeded()) throw new Refused(deployment.error());
        } catch (AssertionError refusedByServer) {
            throw new Refused(refusedByServer.getMessage());
        }
        model.apps.add(new App(guid, app.get("app").asText(), user, at));
        return "published " + app.get("app").asText() + " as " + user;
    }

    String changeAudience(Gateway at, App app, Account user) throws Exception {
        boolean granted = !app.viewer(user).isGrantedAt(at);
        List<String> viewers = model.accountsAt(at).stream()
                .filter(it -> it == user ? granted : app.viewer(it).isGrantedAt(at))
                .map(it -> it.name)
                .toList();
        var response =
                at.withAdminPassword("POST", "published/" + app.guid() + "/permissions", Map.of("users", viewers));
        require(response, granted);
        app.viewer(user).set(at, granted);
        return (granted ? "opened " : "closed ") + app.id() + " to " + user;
    }

    String deleteApp(Gateway at, App app) throws Exception {
        requireRevoked(at.withAdminPassword("DELETE", "published/" + app.guid(), Map.of()));
        app.exists().set(at, false);
        return "deleted " + app.id();
    }

    /// If the home's node does not respond, the user continues with the replica. Some sessions are left running.
    String writeFile(Gateway at, Account user) throws Exception {
        String token = user.tokenAt(at).orElseThrow();
        if (at.get(token, "homes/" + user.name).require().json().has("silentSince")) {
            var restored = at.send(SimpleHttp.bearer(token), "POST", "homes/" + user.name + "/restore", Map.of());
            Log.line("%s: restoring the home of %s: %d %s", at, user, restored.status(), restored.body());
        }
        AppSession session = AppSession.open(at, token);
        String file = AppSession.FILE_PREFIX + user.name + "-" + ++serial;
        user.attemptedFiles.add(file);
        session.write(file);
        user.files.add(file);
        FilesCheck.requireOnlyOwnFiles(user, session.files());
        boolean stops = random.nextInt(4) > 0;
        if (stops) session.stop();
        return "wrote %s as %s on %s%s".formatted(file, user, session.node(), stops ? "" : "; the session continues");
    }

    /// Does not wait for the move, so that faults and other actions can interrupt it.
    String moveHome(Gateway at, Account user) throws Exception {
        String path = "homes/" + user.name;
        String from =
                at.get(at.adminToken(), path).require().json().path("node").asText();
        String to = "n" + pick(ThreeMachines.NUMBERS, number -> !from.equals("n" + number));
        at.withAdminToken("POST", path + "/move", Map.of("to", to)).require();
        return "started to move the home of %s from %s to %s".formatted(user, from, to);
    }

    private static Response change(Gateway at, Account user, String what, Map<String, ?> body) throws Exception {
        return at.withAdminPassword("POST", "users/" + user.name + "/" + what, body);
    }

    private static void require(Response response, boolean grants) throws Refused {
        if (grants) response.require();
        else requireRevoked(response);
    }

    /// Asserts that a revocation was accepted, which is required during any fault.
    private static void requireRevoked(Response response) {
        assertThat(response.isOk()).as("a revocation is accepted: %s", response).isTrue();
    }

    private Account activeUser(Gateway at) throws NotApplicable {
        return pick(model.accounts, it -> it.isActiveAt(at));
    }

    private Account userWithToken(Gateway at) throws NotApplicable {
        return pick(model.accounts, it -> it.isActiveAt(at) && it.tokenAt(at).isPresent());
    }

    /// The scenario never tries a wrong password, because the nodes would then throttle all its sign-ins.
    private Account userWithKnownPassword(Gateway at) throws NotApplicable {
        return pick(model.accounts, it -> it.isActiveAt(at) && !it.hasNewPassword);
    }

    private String newPassword() {
        return "quiet-desk-number-" + ++serial;
    }

    static String idOf(String token) throws Exception {
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
        return Base64.getUrlEncoder().encodeToString(hash).substring(0, 12);
    }

    private <T> T pick(List<T> all, Predicate<T> condition) throws NotApplicable {
        return pick(all.stream().filter(condition).toList());
    }

    private <T> T pick(List<T> all) throws NotApplicable {
        if (all.isEmpty()) throw new NotApplicable();
        return all.get(random.nextInt(all.size()));
    }
}
