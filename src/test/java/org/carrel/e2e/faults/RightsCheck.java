package org.carrel.e2e.faults;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.carrel.e2e.faults.Gateway.Refused;
import org.carrel.e2e.faults.Model.App;

/// Checks that all nodes agree, that no revoked right works at any node, and that every granted right works.
record RightsCheck(Cluster cluster, Model model) {
    /// The lists that must be the same at all nodes, with the fields that are compared.
    private static final Map<String, List<String>> SHARED_LISTS = Map.of(
            "users", List.of("user", "groups", "state"),
            "published", List.of("guid", "app", "live", "permissions", "owners"),
            "homes", List.of("user", "node"));

    List<String> disagreements() throws Exception {
        List<String> violations = new ArrayList<>();
        for (var list : SHARED_LISTS.entrySet()) {
            Map<Gateway, Set<String>> views = new LinkedHashMap<>();
            for (Gateway gateway : cluster.gateways) {
                Set<String> rows = new TreeSet<>();
                for (JsonNode item : gateway.list(list.getKey()))
                    rows.add(list.getValue().stream().map(item::path).toList().toString());
                views.put(gateway, rows);
            }
            if (Set.copyOf(views.values()).size() > 1) violations.add("different " + list.getKey() + "\n" + views);
        }
        return violations;
    }

    /// Where the model allows two results, adopts the result that the nodes have agreed on.
    void adoptContestedResults() throws Exception {
        Gateway gateway = cluster.gateways.getFirst();
        for (Account account : model.accounts) {
            if (account.mayBeSignedOut) account.browsers.values().removeIf(Right::isGranted);
            if (!account.exists.isGranted()) continue;
            Optional<JsonNode> user = listed(gateway, account.name);
            if (user.isEmpty()) continue;
            if (account.enabled.isContested()) account.enabled.settle(isEnabled(user.get()));
            for (String group : Account.GROUPS)
                if (account.member(group).isContested()) account.member(group).settle(isIn(user.get(), group));
            for (App app : model.apps)
                if (app.exists().isGranted() && app.viewer(account).isContested())
                    app.viewer(account).settle(viewers(gateway, app).contains(account.name));
        }
    }

    List<String> wrongRights() throws Exception {
        List<String> violations = new ArrayList<>();
        for (Gateway gateway : cluster.gateways) {
            Comparison comparison = new Comparison(gateway, violations);
            for (String name : model.names()) checkListing(comparison, name);
            for (Account account : model.accounts) checkCredentials(comparison, account);
            for (Account account : model.activeAccounts()) checkApps(comparison, account);
        }
        return violations;
    }

    private void checkListing(Comparison at, String name) throws Exception {
        Optional<JsonNode> user = listed(at.gateway(), name);
        Optional<Account> holder = model.accounts.stream()
                .filter(it -> it.name.equals(name) && it.exists.isGranted())
                .findFirst();
        at.expect(holder.isPresent(), user.isPresent(), "the user " + name);
        if (holder.isEmpty() || user.isEmpty()) return;
        at.expect(holder.get().enabled.isGranted(), isEnabled(user.get()), holder.get() + " is enabled");
        for (String group : Account.GROUPS)
            at.expect(
                    holder.get().member(group).isGranted(), isIn(user.get(), group), holder.get() + " is in " + group);
    }

    private void checkCredentials(Comparison at, Account account) throws Exception {
        for (var token : account.tokens.entrySet())
            at.expect(
                    account.isActive() && token.getValue().isGranted(),
                    at.gateway().get(token.getKey(), "me").isOk(),
                    "the token " + Users.idOf(token.getKey()) + " of " + account);
        for (var browser : account.browsers.entrySet())
            at.expect(
                    account.isActive() && browser.getValue().isGranted(),
                    at.gateway()
                            .send(Map.of("Cookie", browser.getKey()), "GET", "me", Map.of())
                            .isOk(),
                    "a browser of " + account);
        if (account.isActive() && account.hasNewPassword)
            try {
                at.gateway().signIn(account);
            } catch (Refused refused) {
                at.expect(true, false, "the new password of " + account);
            }
    }

    /// Administrators are left out, because they see other users' apps.
    private void checkApps(Comparison at, Account account) throws Exception {
        Optional<String> token = account.validToken();
        if (token.isEmpty() || account.member(Account.ADMIN).isGranted()) return;
        List<String> offered =
                at.gateway().get(token.get(), "apps").require().json().findValuesAsText("id");
        List<String> owned =
                at.gateway().get(token.get(), "published").require().json().findValuesAsText("guid");
        for (App app : model.apps) {
            boolean owns = app.exists().isGranted() && app.owner() == account;
            boolean views = app.exists().isGranted() && app.viewer(account).isGranted();
            at.expect(owns, owned.contains(app.guid()), account + " owns " + app.id());
            at.expect(owns || views, offered.contains(app.id()), account + " may open " + app.id());
        }
    }

    static Optional<JsonNode> listed(Gateway gateway, String name) throws Exception {
        return gateway.list("users").stream()
                .filter(user -> user.get("user").asText().equals(name))
                .findFirst();
    }

    private static List<String> viewers(Gateway gateway, App app) throws Exception {
        JsonNode info = gateway.withAdminPassword("GET", "published/" + app.guid(), Map.of())
                .require()
                .json();
        return info.at("/permissions/users").valueStream().map(JsonNode::asText).toList();
    }

    static boolean isEnabled(JsonNode user) {
        return !user.get("state").asText().equals("disabled");
    }

    private static boolean isIn(JsonNode user, String name) {
        return user.get("groups").valueStream().anyMatch(group -> group.asText().equals(name));
    }
}
