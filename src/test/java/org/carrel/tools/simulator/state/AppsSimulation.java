package org.carrel.tools.simulator.state;

import static org.carrel.tools.simulator.state.StateInvariantViolation.Invariant.CONFLICTS_RESOLVED;
import static org.carrel.tools.simulator.state.StateInvariantViolation.Invariant.NOTHING_LOST;
import static org.carrel.tools.simulator.state.StateInvariantViolation.require;
import static org.carrel.tools.simulator.state.StateInvariantViolation.requireRight;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.carrel.domain.app.AppId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.AppNames;
import org.carrel.feature.publishing.model.AppRecord;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.tools.simulator.state.StateReferenceModel.Carrier;
import org.carrel.tools.simulator.state.UsersSimulation.Person;
import org.carrel.tools.simulator.state.UsersSimulation.User;

/// Simulates users who publish apps, all under the same name, and change the apps' titles, owners and viewers.
final class AppsSimulation implements SimulatedFeature {
    private static final String OWNER = " owned by ";
    private static final String VIEWER = " viewed by ";
    private static final String GROUP = "class";

    private final StateSimulationCluster cluster;
    private final StateReferenceModel model;
    private final UsersSimulation users;
    private final List<String> guids = new ArrayList<>();
    private final Map<String, Grantee> publishers = new HashMap<>();
    private final Set<Grantee> grantees = new LinkedHashSet<>();

    /// @param person empty if the permission was granted to a name that no account had used yet
    private record Grantee(UserId firstName, Optional<Person> person) {
        static Grantee of(Person person) {
            return new Grantee(person.id().originalName(), Optional.of(person));
        }
    }

    AppsSimulation(StateSimulationCluster cluster, UsersSimulation users) {
        this.cluster = cluster;
        this.model = cluster.model;
        this.users = users;
    }

    @Override
    public void act(StateSimulationNode node) throws IOException {
        Optional<PublishedApp> chosen = cluster.any(node.apps.all());
        if (chosen.isEmpty() || cluster.oneIn(8)) {
            create(node);
            return;
        }
        PublishedApp app = chosen.get();
        Permissions now = app.permissions();
        switch (cluster.random.nextInt(12)) {
            case 0 -> {
                change(node, app, "deletes", AppRecord::delete);
                model.add(node, carrier(app.guid()), app.guid() + " deleted", "");
            }
            case 1 -> {
                String title = "title " + cluster.nextNumber();
                AppNames names = new AppNames(app.names().name(), title, app.app());
                change(node, app, "sets " + title + " for", it -> it.withNames(names, node.clock.instant(), node.run));
                model.add(node, carrier(app.guid()), app.guid() + " title", title);
            }
            case 2 -> {
                change(node, app, "toggles the trust in", it -> it.withTrusted(!app.trusted(), node.run));
                model.setRight(node, carrier(app.guid()), app.guid() + " trusted", !app.trusted());
            }
            case 3 -> {
                permit(node, app, new Permissions(now.owners(), !now.everybody(), now.users(), now.groups()));
                model.setRight(node, carrier(app.guid()), app.guid() + " public", !now.everybody());
            }
            case 4 -> {
                Set<String> groups = toggled(now.groups(), GROUP);
                permit(node, app, new Permissions(now.owners(), now.everybody(), now.users(), groups));
                model.setRight(node, carrier(app.guid()), app.guid() + " for the group", !groups.isEmpty());
            }
            default -> toggleUser(node, app, cluster.oneIn(2) ? OWNER : VIEWER);
        }
    }

    private void create(StateSimulationNode node) throws IOException {
        Optional<User> chosen = cluster.any(users.at(node));
        if (chosen.isEmpty()) return;
        User publisher = chosen.get();
        String guid = new UUID(cluster.random.nextLong(), cluster.random.nextLong()).toString();
        Set<AppId> taken = node.apps.all().stream().map(PublishedApp::app).collect(Collectors.toSet());
        cluster.log(node, "publishes " + label(guid) + " for " + publisher);
        node.apps.create(AppRecord.create(
                guid,
                cluster.nextNumber(),
                node.apps.accounts().idOf(publisher.name()),
                AppNames.of("report", "first title", taken),
                node.clock.instant(),
                node.run));
        guids.add(guid);
        publishers.put(guid, Grantee.of(publisher.person()));
        model.add(node, carrier(guid), guid + " title", "first title");
        setRight(node, guid, OWNER, Grantee.of(publisher.person()), true);
    }

    private void toggleUser(StateSimulationNode node, PublishedApp app, String role) throws IOException {
        List<UserId> names =
                new ArrayList<>(users.at(node).stream().map(User::name).toList());
        UsersSimulation.NAMES.stream().filter(name -> isUnused(node, name)).forEach(names::add);
        Optional<UserId> chosen = cluster.any(names);
        if (chosen.isEmpty()) return;
        UserId name = chosen.get();
        Permissions now = app.permissions();
        Set<UserId> owners = role.equals(OWNER) ? toggled(now.owners(), name) : now.owners();
        Set<UserId> viewers = role.equals(VIEWER) ? toggled(now.users(), name) : now.users();
        if (owners.isEmpty()) return;
        List<Grantee> revoked = holders(node, app.guid(), role).stream()
                .filter(it -> nameOf(node, app.guid(), role, it).equals(Optional.of(name)))
                .toList();
        permit(node, app, new Permissions(owners, now.everybody(), viewers, now.groups()));
        for (Grantee grantee : revoked) setRight(node, app.guid(), role, grantee, false);
        Grantee grantee = users.named(node, name).map(Grantee::of).orElse(new Grantee(name, Optional.empty()));
        if (revoked.isEmpty()) setRight(node, app.guid(), role, grantee, true);
    }

    private void setRight(StateSimulationNode node, String guid, String role, Grantee grantee, boolean granted) {
        grantees.add(grantee);
        model.setRight(node, carrier(guid), guid + role + grantee, granted);
    }

    private void permit(StateSimulationNode node, PublishedApp app, Permissions wanted) throws IOException {
        String what = "sets owners=%s everybody=%s viewers=%s groups=%s for"
                .formatted(sorted(wanted.owners()), wanted.everybody(), sorted(wanted.users()), wanted.groups());
        change(node, app, what, it -> it.withPermissions(wanted, node.apps.accounts(), node.run));
    }

    private void change(StateSimulationNode node, PublishedApp app, String what, UnaryOperator<AppRecord> change)
            throws IOException {
        cluster.log(node, what + " " + label(app.guid()));
        node.apps.change(app.guid(), change);
    }

    @Override
    public void check(StateSimulationNode node) {
        List<PublishedApp> apps = node.apps.all();
        for (String guid : guids)
            requireRight(
                    apps.stream().anyMatch(app -> app.guid().equals(guid)),
                    model.happened(node, guid + " title") && !model.happened(node, guid + " deleted"),
                    node,
                    label(guid));
        require(
                apps.stream().map(PublishedApp::app).distinct().count() == apps.size(),
                CONFLICTS_RESOLVED,
                () -> "two apps have the same address at " + node);
        for (PublishedApp app : apps) check(node, app);
    }

    private void check(StateSimulationNode node, PublishedApp app) {
        String guid = app.guid();
        String label = label(guid);
        Permissions actual = app.permissions();
        require(
                model.latest(node, guid + " title").contains(app.names().title()),
                NOTHING_LOST,
                () -> node + " has an outdated title for " + label);
        requireRight(app.trusted(), model.inForce(node, guid + " trusted"), node, label + " is trusted");
        requireRight(actual.everybody(), model.inForce(node, guid + " public"), node, label + " is public");
        requireRight(
                actual.groups().contains(GROUP), model.inForce(node, guid + " for the group"), node, label + " group");
        checkUsers(node, guid, OWNER, actual.owners());
        checkUsers(node, guid, VIEWER, actual.users());
    }

    private void checkUsers(StateSimulationNode node, String guid, String role, Set<UserId> actual) {
        Set<UserId> expected = holders(node, guid, role).stream()
                .flatMap(grantee -> nameOf(node, guid, role, grantee).stream())
                .collect(Collectors.toSet());
        Set<UserId> all = new HashSet<>(actual);
        all.addAll(expected);
        for (UserId name : sorted(all))
            requireRight(actual.contains(name), expected.contains(name), node, label(guid) + role + name);
    }

    private List<Grantee> holders(StateSimulationNode node, String guid, String role) {
        return grantees.stream()
                .filter(it -> model.inForce(node, guid + role + it))
                .toList();
    }

    private Optional<UserId> nameOf(StateSimulationNode node, String guid, String role, Grantee grantee) {
        UserId name = grantee.firstName();
        if (grantee.person().isEmpty() && isUnused(node, name)) return Optional.of(name);
        boolean followsHandOver = role.equals(OWNER) && grantee.equals(publishers.get(guid));
        return grantee.person()
                .or(() -> users.firstWith(node, name))
                .flatMap(person -> followsHandOver ? users.ownerOf(node, person) : users.nameOf(node, person));
    }

    private boolean isUnused(StateSimulationNode node, UserId name) {
        return users.withFirstName(node, name).findAny().isEmpty();
    }

    private static <T> Set<T> toggled(Set<T> set, T member) {
        Set<T> next = new HashSet<>(set);
        if (!next.add(member)) next.remove(member);
        return next;
    }

    private static List<UserId> sorted(Set<UserId> names) {
        return names.stream().sorted().toList();
    }

    private static Carrier carrier(String guid) {
        return new Carrier("published-apps", guid);
    }

    private static String label(String guid) {
        return "app " + guid.substring(0, 4);
    }
}
