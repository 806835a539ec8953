package org.carrel.tools.simulator.state;

import static org.carrel.tools.simulator.state.StateInvariantViolation.Invariant.AGENTS_LIMITED;
import static org.carrel.tools.simulator.state.StateInvariantViolation.Invariant.CONFLICTS_RESOLVED;
import static org.carrel.tools.simulator.state.StateInvariantViolation.Invariant.NOTHING_INHERITED;
import static org.carrel.tools.simulator.state.StateInvariantViolation.Invariant.NOTHING_LOST;
import static org.carrel.tools.simulator.state.StateInvariantViolation.require;
import static org.carrel.tools.simulator.state.StateInvariantViolation.requireRight;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.registry.UserService.Outcome;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.support.AuthNode;
import org.carrel.tools.simulator.state.StateReferenceModel.Carrier;
import org.carrel.tools.simulator.state.StateReferenceModel.Event;

/// Simulates administrators who add, change and remove users, and transfer a removed user's files and apps. There are
/// few names, so names are often reused, and often given to two people concurrently.
final class UsersSimulation implements SimulatedFeature {
    static final List<UserId> NAMES = List.of(new UserId("ada"), new UserId("bob"), new UserId("eve"));
    static final List<String> GROUPS = List.of("admin", "class");

    private final StateSimulationCluster cluster;
    private final StateReferenceModel model;
    private final List<Person> people = new ArrayList<>();
    private final List<HandOver> handOvers = new ArrayList<>();

    private record HandOver(Person from, Person to) {}

    /// The identity behind one added account, regardless of its name.
    /// @param since the creation time according to the clock of the node that added the user
    record Person(String label, AccountId id, Instant since, Event added) {
        Carrier carrier() {
            return added.carrier();
        }

        @Override
        public String toString() {
            return label;
        }
    }

    /// A person together with that person's user name on one node.
    record User(Person person, UserId name) {
        @Override
        public String toString() {
            return name + " (" + person + ")";
        }
    }

    UsersSimulation(StateSimulationCluster cluster) {
        this.cluster = cluster;
        this.model = cluster.model;
    }

    @Override
    public void act(StateSimulationNode node) throws IOException, InterruptedException {
        Optional<User> chosen = cluster.any(at(node));
        if (chosen.isEmpty() || cluster.oneIn(3)) {
            add(node);
            return;
        }
        User user = chosen.get();
        Person person = user.person();
        switch (cluster.random.nextInt(8)) {
            case 0, 1 -> {
                cluster.log(node, "removes " + user);
                node.users.remove(user.name());
                model.add(node, person.carrier(), person + " removed", "");
            }
            case 2 -> {
                boolean enables = !model.inForce(node, person + " enabled") && !cluster.oneIn(4);
                cluster.log(node, (enables ? "enables " : "disables ") + user);
                if (enables) node.users.enable(user.name());
                else node.users.disable(user.name());
                model.setRight(node, person.carrier(), person + " enabled", enables);
            }
            case 3, 4 -> toggleGroup(node, user, cluster.oneOf(GROUPS));
            case 5 -> {
                PasswordHash password = newPassword();
                cluster.log(node, "changes the password of " + user);
                node.users.setPassword(user.name(), password);
                model.add(node, person.carrier(), person + " password", password.text());
            }
            default -> handOver(node, anyName(), user);
        }
    }

    /// Returns a random name. The result can be a name that a node has assigned to the loser of a name conflict.
    private UserId anyName() {
        Optional<User> elsewhere = cluster.oneIn(4) ? cluster.any(at(cluster.oneOf(cluster.nodes))) : Optional.empty();
        return elsewhere.map(User::name).orElseGet(() -> cluster.oneOf(NAMES));
    }

    private PasswordHash newPassword() {
        return AuthNode.hash(cluster.nextNumber() + "x");
    }

    private void add(StateSimulationNode node) throws IOException, InterruptedException {
        UserId name = anyName();
        PasswordHash password = newPassword();
        String group = cluster.oneOf(GROUPS);
        if (!(node.users.add(name, Optional.of(password), Set.of(group)) instanceof Outcome.Done(var account))) return;
        Carrier carrier = new Carrier("users", account.id().value());
        String label = "person " + (people.size() + 1);
        cluster.log(node, "adds " + name + " (" + label + ") to the group " + group);
        Person person = new Person(label, account.id(), node.clock.instant(), model.add(node, carrier, label, ""));
        require(withId(person.id()).isEmpty(), NOTHING_INHERITED, () -> person + " gets the used ID " + person.id());
        people.add(person);
        model.setRight(node, carrier, person + " enabled", true);
        model.setRight(node, carrier, person + " in " + group, true);
        model.add(node, carrier, person + " password", password.text());
    }

    private void toggleGroup(StateSimulationNode node, User user, String group)
            throws IOException, InterruptedException {
        Set<String> groups = new HashSet<>(node.registry.groupsOf(user.name()));
        boolean joins = groups.add(group);
        if (!joins) groups.remove(group);
        cluster.log(node, (joins ? "adds " + user + " to " : "removes " + user + " from ") + group);
        node.users.setGroups(user.name(), groups);
        model.setRight(node, user.person().carrier(), user.person() + " in " + group, joins);
    }

    private void handOver(StateSimulationNode node, UserId from, User heir) throws IOException, InterruptedException {
        Optional<Carrier> changed = node.changedBy(() -> node.users.handOver(from, heir.name())).stream()
                .findFirst();
        if (changed.isEmpty()) return;
        Optional<Person> removed = withId(new AccountId(changed.get().key()));
        require(
                removed.filter(it -> isRemoved(node, it)).isPresent(),
                NOTHING_INHERITED,
                () -> node + " hands over " + changed.get().key() + ", who is not known to be removed");
        handOvers.add(new HandOver(removed.get(), heir.person()));
        cluster.log(node, "hands over " + from + " (" + removed.get() + ") to " + heir);
        model.add(
                node, changed.get(), removed.get() + " heir", heir.person().id().value());
    }

    @Override
    public void check(StateSimulationNode node) {
        List<User> users = at(node);
        for (Person person : people) {
            boolean isListed = users.stream().anyMatch(user -> user.person() == person);
            requireRight(isListed, exists(node, person), node, person + " has an account");
            Optional<UserId> ownerName = node.registry.ownerOf(person.id());
            Optional<Person> owner = ownerName.flatMap(name -> named(node, name));
            require(
                    possibleOwners(node, person, new HashSet<>()).contains(owner),
                    owner.isPresent() ? NOTHING_INHERITED : NOTHING_LOST,
                    () -> "at " + node + ", the belongings of " + person + " are owned by " + owner);
        }
        for (User user : users) check(node, user);
    }

    private void check(StateSimulationNode node, User user) {
        Person person = user.person();
        RegisteredUser account = node.registry.user(user.name()).orElseThrow();
        requireRight(node.registry.find(user.name()).isPresent(), isActive(node, person), node, user + " signs in");
        for (String group : GROUPS)
            requireRight(account.groups().contains(group), isIn(node, person, group), node, user + " is in " + group);
        Optional<String> password = account.administered().passwordHash();
        if (node.isGateway)
            require(
                    model.latest(node, person + " password").contains(password.orElse("")),
                    NOTHING_LOST,
                    () -> node + " has an outdated password for " + user);
        else require(password.isEmpty(), AGENTS_LIMITED, () -> node + " has the password hash of " + user);
        if (user.name().equals(person.id().originalName())) return;
        require(
                withFirstName(node, person.id().originalName()).count() > 1
                        && node.registry.activeAlerts().stream()
                                .anyMatch(it -> it.what().contains(user.name().value())),
                CONFLICTS_RESOLVED,
                () -> node + " renames " + user + " without a conflict, or without telling administrators");
    }

    /// Returns the people who may own the person's files and apps. There are several after concurrent transfers to
    /// different users.
    private Set<Optional<Person>> possibleOwners(StateSimulationNode node, Person person, Set<Person> visited) {
        if (exists(node, person)) return Set.of(Optional.of(person));
        List<String> heirs = isRemoved(node, person) ? model.latest(node, person + " heir") : List.of();
        if (heirs.isEmpty() || !visited.add(person)) return Set.of(Optional.empty());
        Set<Optional<Person>> owners = new HashSet<>();
        for (String heir : heirs)
            owners.addAll(possibleOwners(node, withId(new AccountId(heir)).orElseThrow(), visited));
        return owners;
    }

    /// Returns the users that the node lists, sorted by name.
    List<User> at(StateSimulationNode node) {
        return node.registry.list().stream()
                .map(account -> new User(withId(account.id()).orElseThrow(), account.user()))
                .toList();
    }

    Optional<Person> named(StateSimulationNode node, UserId name) {
        return node.users.user(name).flatMap(account -> withId(account.id()));
    }

    /// Returns the name of the user who owns the person's files and apps. `check` compares this result with the
    /// model.
    Optional<UserId> ownerOf(StateSimulationNode node, Person person) {
        return node.registry.ownerOf(person.id());
    }

    /// Returns the user who holds what others shared with the person. A hand-over does not transfer that.
    Optional<UserId> nameOf(StateSimulationNode node, Person person) {
        return exists(node, person) ? ownerOf(node, person) : Optional.empty();
    }

    /// Returns the person who receives the permissions that were granted to a name before any account had that
    /// name.
    Optional<Person> firstWith(StateSimulationNode node, UserId name) {
        return withFirstName(node, name)
                .filter(person -> people.stream()
                        .noneMatch(other -> other.id().originalName().equals(name)
                                && person.added().saw(other.added())))
                .min(Comparator.comparing(Person::since));
    }

    Stream<Person> withFirstName(StateSimulationNode node, UserId name) {
        return people.stream()
                .filter(it -> node.has(it.added()) && it.id().originalName().equals(name));
    }

    private Optional<Person> withId(AccountId id) {
        return people.stream().filter(person -> person.id().equals(id)).findFirst();
    }

    /// Returns whether the two are the same person, or any node has transferred the property of `from` directly or
    /// indirectly to `to`.
    boolean wasEverHandedOver(Person from, Person to) {
        return everyHeirOf(from).contains(to);
    }

    /// Returns whether every recipient of the person's files still has an owner on the node. Files stay with their
    /// first recipient, so only this condition guarantees an owner after concurrent or lost transfers.
    boolean hasOwnerAfterEveryHandOver(StateSimulationNode node, Person person) {
        return everyHeirOf(person).stream().allMatch(heir -> ownerOf(node, heir).isPresent());
    }

    private List<Person> everyHeirOf(Person person) {
        List<Person> all = new ArrayList<>(List.of(person));
        for (int i = 0; i < all.size(); i++)
            for (HandOver handOver : handOvers)
                if (handOver.from() == all.get(i) && !all.contains(handOver.to())) all.add(handOver.to());
        return all;
    }

    boolean isActive(StateSimulationNode node, Person person) {
        return exists(node, person) && model.inForce(node, person + " enabled");
    }

    boolean isIn(StateSimulationNode node, Person person, String group) {
        return model.inForce(node, person + " in " + group);
    }

    private boolean exists(StateSimulationNode node, Person person) {
        return node.has(person.added()) && !isRemoved(node, person);
    }

    private boolean isRemoved(StateSimulationNode node, Person person) {
        return model.happened(node, person + " removed");
    }
}
