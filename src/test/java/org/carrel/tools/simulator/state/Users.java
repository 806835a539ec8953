package org.carrel.tools.simulator.state;

import static org.carrel.tools.simulator.state.Violation.Invariant.AGENTS_LIMITED;
import static org.carrel.tools.simulator.state.Violation.Invariant.CONFLICTS_RESOLVED;
import static org.carrel.tools.simulator.state.Violation.Invariant.NOTHING_INHERITED;
import static org.carrel.tools.simulator.state.Violation.Invariant.NOTHING_LOST;
import static org.carrel.tools.simulator.state.Violation.require;
import static org.carrel.tools.simulator.state.Violation.requireRight;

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
import org.carrel.auth.registry.UserDesk.Outcome;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.tools.simulator.state.Model.Carrier;
import org.carrel.tools.simulator.state.Model.Event;
import org.carrel.support.AuthNode;

/// Administrators add, change and remove users, and hand over their belongings. There are few names, so names are
/// often reused, and often given to two people at once.
final class Users implements Feature {
    static final List<UserId> NAMES = List.of(new UserId("ada"), new UserId("bob"), new UserId("eve"));
    static final List<String> GROUPS = List.of("admin", "class");

    private final Cluster cluster;
    private final Model model;
    private final List<Person> people = new ArrayList<>();
    private final List<HandOver> handOvers = new ArrayList<>();

    private record HandOver(Person from, Person to) {}

    /// Each user that is added is a different person.
    /// @param since by the clock of the node that added the user
    record Person(String label, AccountId id, Instant since, Event added) {
        Carrier carrier() {
            return added.carrier();
        }

        @Override
        public String toString() {
            return label;
        }
    }

    /// A person under the name that a node has for them.
    record User(Person person, UserId name) {
        @Override
        public String toString() {
            return name + " (" + person + ")";
        }
    }

    Users(Cluster cluster) {
        this.cluster = cluster;
        this.model = cluster.model;
    }

    @Override
    public void act(Node node) throws IOException, InterruptedException {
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
                node.users.password(user.name(), password);
                model.add(node, person.carrier(), person + " password", password.text());
            }
            default -> handOver(node, anyName(), user);
        }
    }

    /// Sometimes a name that another node has given to the loser of a name conflict.
    private UserId anyName() {
        Optional<User> elsewhere = cluster.oneIn(4) ? cluster.any(at(cluster.oneOf(cluster.nodes))) : Optional.empty();
        return elsewhere.map(User::name).orElseGet(() -> cluster.oneOf(NAMES));
    }

    private PasswordHash newPassword() {
        return AuthNode.hash(cluster.nextNumber() + "x");
    }

    private void add(Node node) throws IOException, InterruptedException {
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

    private void toggleGroup(Node node, User user, String group) throws IOException, InterruptedException {
        Set<String> groups = new HashSet<>(node.register.groupsOf(user.name()));
        boolean joins = groups.add(group);
        if (!joins) groups.remove(group);
        cluster.log(node, (joins ? "adds " + user + " to " : "removes " + user + " from ") + group);
        node.users.groups(user.name(), groups);
        model.setRight(node, user.person().carrier(), user.person() + " in " + group, joins);
    }

    private void handOver(Node node, UserId from, User heir) throws IOException, InterruptedException {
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
    public void check(Node node) {
        List<User> users = at(node);
        for (Person person : people) {
            boolean isListed = users.stream().anyMatch(user -> user.person() == person);
            requireRight(isListed, exists(node, person), node, person + " has an account");
            Optional<UserId> ownerName = node.register.nameOf(person.id());
            Optional<Person> owner = ownerName.flatMap(name -> named(node, name));
            require(
                    possibleOwners(node, person, new HashSet<>()).contains(owner),
                    owner.isPresent() ? NOTHING_INHERITED : NOTHING_LOST,
                    () -> "at " + node + ", the belongings of " + person + " are owned by " + owner);
        }
        for (User user : users) check(node, user);
    }

    private void check(Node node, User user) {
        Person person = user.person();
        RegisteredUser account = node.register.user(user.name()).orElseThrow();
        requireRight(node.register.find(user.name()).isPresent(), isActive(node, person), node, user + " signs in");
        for (String group : GROUPS)
            requireRight(account.groups().contains(group), isIn(node, person, group), node, user + " is in " + group);
        Optional<String> password = account.administered().passwordHash();
        if (node.isGateway)
            require(
                    model.latest(node, person + " password").contains(password.orElse("")),
                    NOTHING_LOST,
                    () -> node + " has an outdated password for " + user);
        else require(password.isEmpty(), AGENTS_LIMITED, () -> node + " has the password hash of " + user);
        if (user.name().equals(person.id().firstName())) return;
        require(
                withFirstName(node, person.id().firstName()).count() > 1
                        && node.register.present().stream()
                                .anyMatch(it -> it.what().contains(user.name().value())),
                CONFLICTS_RESOLVED,
                () -> node + " renames " + user + " without a conflict, or without telling administrators");
    }

    /// Several, if the belongings were handed to different users concurrently.
    private Set<Optional<Person>> possibleOwners(Node node, Person person, Set<Person> visited) {
        if (exists(node, person)) return Set.of(Optional.of(person));
        List<String> heirs = isRemoved(node, person) ? model.latest(node, person + " heir") : List.of();
        if (heirs.isEmpty() || !visited.add(person)) return Set.of(Optional.empty());
        Set<Optional<Person>> owners = new HashSet<>();
        for (String heir : heirs)
            owners.addAll(possibleOwners(node, withId(new AccountId(heir)).orElseThrow(), visited));
        return owners;
    }

    /// The users that the node lists, sorted by name.
    List<User> at(Node node) {
        return node.register.list().stream()
                .map(account -> new User(withId(account.id()).orElseThrow(), account.user()))
                .toList();
    }

    Optional<Person> named(Node node, UserId name) {
        return node.users.user(name).flatMap(account -> withId(account.id()));
    }

    /// The name of the user who owns the person's belongings. `check` compares this answer with the model.
    Optional<UserId> ownerOf(Node node, Person person) {
        return node.register.nameOf(person.id());
    }

    /// The person who receives what was granted to a name before anybody had it.
    Optional<Person> firstWith(Node node, UserId name) {
        return withFirstName(node, name)
                .filter(person -> people.stream()
                        .noneMatch(other -> other.id().firstName().equals(name)
                                && person.added().saw(other.added())))
                .min(Comparator.comparing(Person::since));
    }

    Stream<Person> withFirstName(Node node, UserId name) {
        return people.stream()
                .filter(it -> node.has(it.added()) && it.id().firstName().equals(name));
    }

    private Optional<Person> withId(AccountId id) {
        return people.stream().filter(person -> person.id().equals(id)).findFirst();
    }

    /// Whether the two are the same person, or any node has handed the belongings of the first towards the second.
    boolean wasEverHandedOver(Person from, Person to) {
        return everyHeirOf(from).contains(to);
    }

    /// Files stay with the heir who received them first. So after concurrent or lost hand-overs, they have an owner
    /// only if each of the heirs has one.
    boolean hasOwnerAfterEveryHandOver(Node node, Person person) {
        return everyHeirOf(person).stream().allMatch(heir -> ownerOf(node, heir).isPresent());
    }

    private List<Person> everyHeirOf(Person person) {
        List<Person> all = new ArrayList<>(List.of(person));
        for (int i = 0; i < all.size(); i++)
            for (HandOver handOver : handOvers)
                if (handOver.from() == all.get(i) && !all.contains(handOver.to())) all.add(handOver.to());
        return all;
    }

    boolean isActive(Node node, Person person) {
        return exists(node, person) && model.inForce(node, person + " enabled");
    }

    boolean isIn(Node node, Person person, String group) {
        return model.inForce(node, person + " in " + group);
    }

    private boolean exists(Node node, Person person) {
        return node.has(person.added()) && !isRemoved(node, person);
    }

    private boolean isRemoved(Node node, Person person) {
        return model.happened(node, person + " removed");
    }
}
