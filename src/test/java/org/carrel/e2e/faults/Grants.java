package org.carrel.e2e.faults;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.e2e.faults.Gateway.Response;
import org.carrel.e2e.faults.Picker.NotApplicable;

/// Rights that are granted once and revoked for good: invitation links, additional quota and personal secrets.
/// An editor's approval for the secrets can also be granted again.
final class Grants {
    private static final int MAX_VALID = 4;
    private static final String SECRETS = "me/secrets";
    private static final String APPROVED = "approved";

    private interface Request<T> {
        T sendTo(Gateway at) throws Exception;
    }

    private record Grant(String name, Right valid, Request<Boolean> works, Request<Response> revocation) {}

    private final Cluster cluster;
    private final Model model;
    private final Picker pick;
    private final List<Grant> all = new ArrayList<>();

    private final Value approval = new Value(
            "the editor's approval for secrets",
            Optional.empty(),
            at -> at.show(SECRETS).findValuesAsText("approved").contains("true") ? APPROVED : Value.REMOVED);

    Grants(Cluster cluster, Model model, Picker pick) {
        this.cluster = cluster;
        this.model = model;
        this.pick = pick;
    }

    String inviteClass(Gateway at) throws Exception {
        requireRoom();
        String group = "invited" + model.nextNumber();
        Response created = at.withAdminPassword("POST", "open-invitations", Map.of("group", group, "places", 5));
        String page = "/invitation?" + Users.queryOfLink(created);
        return add(new Grant(
                "the invitation link of " + group,
                Right.grantedAt(at),
                it -> it.send(Map.of(), "GET", page, Map.of()).isOk(),
                it -> it.withAdminPassword("DELETE", "open-invitations/" + group, Map.of())));
    }

    String grantQuota(Gateway at) throws Exception {
        requireRoom();
        String path = "quotas/" + Cluster.OBSERVER;
        int seconds = 60 * model.nextNumber();
        Map<String, ?> request =
                Map.of("seconds", seconds, "expiresIn", Duration.ofDays(2).toSeconds());
        JsonNode grants = at.withAdminToken("POST", path + "/grants", request)
                .require()
                .json()
                .get("grants");
        String id = grants.valueStream()
                .filter(it -> it.get("seconds").asInt() == seconds)
                .findFirst()
                .orElseThrow()
                .get("id")
                .asText();
        return add(new Grant(
                "the additional quota " + id,
                Right.grantedAt(at),
                it -> it.show(path).findValuesAsText("id").contains(id),
                it -> it.withAdminToken("DELETE", path + "/grants/" + id, Map.of())));
    }

    String storeSecret(Gateway at) throws Exception {
        requireRoom();
        String name = "KEY_" + model.nextNumber();
        at.withAdminToken("POST", SECRETS + "/" + name, Map.of("value", "x")).require();
        return add(new Grant(
                "the secret " + name,
                Right.grantedAt(at),
                it -> it.show(SECRETS).findValuesAsText("name").contains(name),
                it -> it.withAdminToken("DELETE", SECRETS + "/" + name, Map.of())));
    }

    String changeApproval(Gateway at, boolean approves) throws Exception {
        String path = "me/secret-approvals/" + Settings.EDITOR_APP;
        return approval.change(
                at,
                approves ? APPROVED : Value.REMOVED,
                () -> at.withAdminToken(approves ? "POST" : "DELETE", path, Map.of())
                        .require());
    }

    String revoke(Gateway at) throws Exception {
        Grant grant = pick.any(all, it -> it.valid.isGrantedAt(at));
        grant.revocation.sendTo(at).requireRevoked();
        grant.valid.set(at, false);
        return "revoked " + grant.name;
    }

    List<String> wrongGrants() throws Exception {
        List<String> violations = new ArrayList<>(approval.violations(cluster));
        for (Gateway at : cluster.gateways)
            for (Grant grant : all)
                new Comparison(at, violations).expect(grant.valid.isGranted(), grant.works.sendTo(at), grant.name);
        return violations;
    }

    void settle() {
        for (Grant grant : all) grant.valid.settle();
        approval.settle();
    }

    private void requireRoom() throws NotApplicable {
        Picker.onlyIf(all.stream().filter(it -> it.valid.isGranted()).count() < MAX_VALID);
    }

    private String add(Grant grant) {
        all.add(grant);
        return "created " + grant.name;
    }
}
