package org.carrel.e2e.faults;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.carrel.e2e.PublishClient;
import org.carrel.e2e.SimpleHttp;
import org.carrel.e2e.faults.Gateway.Refused;
import org.carrel.e2e.faults.Gateway.Response;

/// A pin that both sides of a partition write. The last write must be live afterward, although the other side
/// wrote more often. The versions that each side kept must remain, and an alert must name the pin.
///
/// Each partition gets a new pin, because an old pin may have writes from a clock that was ahead.
final class ContestedPin {
    /// The live version and the previous one are always kept, so a loss shows only from the third version on.
    private static final int KEPT_VERSIONS = 3;

    private final Cluster cluster;
    private final Model model;
    private final Checks checks;
    private final Content content;
    /// The data of the versions that must be readable, by their IDs.
    private final Map<String, String> kept = new TreeMap<>();

    private String name;
    private String guid;
    private String lastWrite;

    ContestedPin(Cluster cluster, Model model, Checks checks, Content content) {
        this.cluster = cluster;
        this.model = model;
        this.checks = checks;
        this.content = content;
    }

    /// Call this method before the partition.
    void create(Gateway at) throws Exception {
        kept.clear();
        checks.retry(() -> {
            name = "prices" + model.nextNumber();
            guid = new PublishClient(at.node().portal(), content.key()).create(name);
            Map<String, String> option = Map.of("name", "kept-versions", "value", String.valueOf(KEPT_VERSIONS));
            at.send(SimpleHttp.bearer(content.key()), "POST", "published/" + guid + "/options", option)
                    .require();
            return write(at);
        });
        checks.await(() -> wrongData("MISSING"));
    }

    /// The first gateway writes so often that it expires the version numbers that the last gateway uses.
    void compete(List<Gateway> gateways) throws Exception {
        writeRepeatedly(gateways.getFirst(), 2 * KEPT_VERSIONS);
        writeRepeatedly(gateways.getLast(), KEPT_VERSIONS);
    }

    /// Call this method after the partition.
    void check() throws Exception {
        checks.await(() -> wrongData("OUTDATED"), this::missingVersions, this::unreportedConflict);
    }

    private void writeRepeatedly(Gateway at, int count) throws Exception {
        for (int i = 0; i < count; i++) checks.retry(() -> write(at));
        checks.retry(() -> recordVersions(at));
    }

    private String write(Gateway at) throws Exception {
        String rows = "rows" + model.nextNumber();
        Apps.deploy(at, content.key(), guid, Content.pinFiles(rows));
        lastWrite = rows;
        return "%s: wrote %s to the pin %s".formatted(at, rows, name);
    }

    private String recordVersions(Gateway at) throws Exception {
        Response listed = at.get(content.key(), "/__api__/v1/content/" + guid + "/bundles");
        List<String> ids = new ArrayList<>(listed.require().json().findValuesAsText("id"));
        ids.sort(Comparator.reverseOrder());
        Map<String, String> newest = new TreeMap<>();
        for (String id : ids) {
            Response data = read(at, "/_rev" + id);
            if (data.isOk() && newest.size() < KEPT_VERSIONS) newest.put(id, data.body());
        }
        if (newest.size() < KEPT_VERSIONS) throw new Refused("the pin " + name + " has only the versions " + newest);
        kept.putAll(newest);
        return "%s: the pin %s has the versions %s".formatted(at, name, newest);
    }

    private List<String> wrongData(String label) throws Exception {
        List<String> violations = new ArrayList<>();
        for (Gateway at : cluster.gateways) {
            Response data = read(at, "");
            if (!data.body().equals(lastWrite))
                violations.add("%s: the pin %s should have %s\nat %s: %s".formatted(label, name, lastWrite, at, data));
        }
        return violations;
    }

    private List<String> missingVersions() throws Exception {
        List<String> violations = new ArrayList<>();
        for (Gateway at : cluster.gateways)
            for (String id : kept.keySet()) {
                Response data = read(at, "/_rev" + id);
                if (!data.body().equals(kept.get(id)))
                    violations.add("LOST: the pin version %s of %s\nat %s: %s".formatted(id, name, at, data));
            }
        return violations;
    }

    private List<String> unreportedConflict() throws Exception {
        return cluster.hasAlertAbout(name) ? List.of() : List.of("no alert names the discarded deployment of " + name);
    }

    /// @param version empty for the live version
    private Response read(Gateway at, String version) throws Exception {
        return at.get(content.key(), "/content/" + guid + version + "/data.txt");
    }
}
