package org.carrel.feature.publishing.service;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.app.Variables;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.AppRecord;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Approval.Subject;
import org.carrel.feature.publishing.model.Option;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;

/// Collects the facts from which `AccessPolicy` decides what an item's content key may do (ADR 114). A parameter
/// `item` is the GUID of the key's item.
/// @param areKeysAllowed the setting `publishing.content-keys`
public record ItemRights(
        PublishedAppStore store, ItemOptions options, UserStatus.Lookup users, BooleanSupplier areKeysAllowed) {
    private static final int MAX_NAMED_PINS = 10;

    /// Returns why the item's processes may neither get nor use a key.
    public Optional<String> keyProblem(PublishedApp app) {
        if (!areKeysAllowed.getAsBoolean())
            return Optional.of("an administrator has turned off publishing.content-keys");
        if (AccessPolicy.itemMayHaveKey(app.isPublic(), options.isOn(app.guid(), Option.VISITOR_KEY)))
            return Optional.empty();
        return Optional.of("the item is open to visitors; if it needs a key, run: carrel published options " + app.app()
                + " visitor-key on");
    }

    public Optional<String> versionProblem(PublishedApp app, AppVersion version) {
        if (AccessPolicy.versionMayHaveKey(deployers(app, version).collect(Collectors.toSet()), app.owners()))
            return Optional.empty();
        return Optional.of("no current owner has deployed this version; check its code, and run: carrel published use "
                + app.app() + " " + version.number());
    }

    /// Returns the current owners who uploaded the version, or who deployed it while they were owners.
    private Stream<UserId> deployers(PublishedApp app, AppVersion version) {
        return Stream.concat(
                Stream.of(version.by()).filter(app.authors()::contains),
                Stream.of(true, false)
                        .flatMap(activates -> options.approver(app, Subject.deployment(version, activates)).stream()));
    }

    /// A variable such as `R_PROFILE` can run code, so a former owner's variable must not be used with a key.
    /// @param given the variables of the process. A render may have received them before they were last changed
    public Optional<String> variableProblem(PublishedApp app, Map<String, SecretValue> given) {
        if (!store.hasFormerOwner(app.guid())) return Optional.empty();
        Variables variables = app.variables();
        List<String> names = given.keySet().stream()
                .filter(variables.byName()::containsKey)
                .filter(name -> !variables.valueOf(name).equals(Optional.ofNullable(given.get(name)))
                        || options.approver(app, Subject.variable(variables, name))
                                .isEmpty())
                .sorted()
                .toList();
        if (names.isEmpty()) return Optional.empty();
        return Optional.of("a former owner may have set these variables; set them again or remove them: "
                + String.join(", ", names));
    }

    void recordVariables(UserId owner, PublishedApp app, Set<String> changed) throws PublishRefusal {
        options.approve(
                app.guid(),
                owner,
                changed.stream()
                        .filter(name -> app.variables().valueOf(name).isPresent())
                        .map(name -> Subject.variable(app.variables(), name))
                        .toList());
    }

    /// A parameter can direct what a run does with its key, for example by naming the pin to print.
    public Optional<String> parameterProblem(PublishedApp app, String json) {
        boolean isApproved = Stream.of(true, false)
                .map(ofSchedule -> Subject.parameters(ArchiveStore.digest(json), ofSchedule))
                .anyMatch(subject -> options.approver(app, subject).isPresent());
        if (isApproved || !store.hasFormerOwner(app.guid())) return Optional.empty();
        return Optional.of("a former owner may have chosen this run's parameters; an owner must check them on the"
                + " item's page, and save the schedule again or start a run with parameters");
    }

    void recordParameters(UserId user, PublishedApp app, String json, boolean ofSchedule) throws PublishRefusal {
        if (app.owners().contains(user))
            options.approve(app.guid(), user, List.of(Subject.parameters(ArchiveStore.digest(json), ofSchedule)));
    }

    void recordDeployment(UserId user, PublishedApp app, AppVersion version, boolean activates) throws PublishRefusal {
        boolean isUploader = version.by().equals(user) && app.authors().contains(user);
        if (app.owners().contains(user) && !isUploader)
            options.approve(app.guid(), user, List.of(Subject.deployment(version, activates)));
    }

    /// Returns why the key can read nothing at all. Only a gateway knows all users.
    public Optional<String> ownerProblem(PublishedApp app) {
        return AccessPolicy.itemMayRead(app.owners(), Audience.EVERYBODY, users)
                ? Optional.empty()
                : Optional.of("an owner of the item is disabled or unknown; remove that owner on the item's page");
    }

    /// Also returns the pins whose first write failed, so that the next write finds them.
    List<PublishedApp> readablePins(String item) {
        return store.all().stream()
                .filter(app -> app.isPin() ? mayRead(item, app) : mayWrite(item, app))
                .toList();
    }

    List<PublishedApp> writable(String item) {
        return store.all().stream().filter(app -> mayWrite(item, app)).toList();
    }

    private boolean mayRead(String item, PublishedApp other) {
        return AccessPolicy.itemMayRead(ownersOf(item), other.audience(false), users);
    }

    private boolean mayWrite(String item, PublishedApp other) {
        boolean isOtherPin = canBePin(other) && !other.guid().equals(item);
        return AccessPolicy.itemMayWrite(isOtherPin, isWriter(item, other), mayRead(item, other));
    }

    /// Includes a pin whose first write has not finished, but not a report whose first render has not.
    static boolean canBePin(PublishedApp app) {
        return app.isPin()
                || app.history().versions().stream()
                        .allMatch(it -> it.release().isPresent()
                                ? it.isPin()
                                : !it.requirements().runsCode());
    }

    /// An entry lapses with the owner who added it, unless all the item's owners may write the pin themselves.
    private boolean isWriter(String item, PublishedApp pin) {
        return options.lists(pin.guid(), Option.WRITERS, item)
                && (options.approver(pin, Subject.writer(item)).isPresent()
                        || pin.owners().containsAll(ownersOf(item)));
    }

    private Set<UserId> ownersOf(String item) {
        return store.find(item).map(PublishedApp::owners).orElse(Set.of());
    }

    /// Returns the user in whose name the item writes: its publisher, or else an owner who has deployed it.
    UserId authorOf(String item) {
        PublishedApp app = store.findIncludingDeleted(item).orElseThrow();
        Stream<UserId> deployers = app.history().versions().stream().flatMap(it -> deployers(app, it));
        return Stream.concat(Stream.of(app.publisher()), deployers.sorted())
                .filter(app.owners()::contains)
                .findFirst()
                .orElse(app.publisher());
    }

    Optional<Principal> activeAuthorOf(String item) {
        UserId author = authorOf(item);
        return ownersOf(item).contains(author)
                        && users.of(author, Optional.empty()) instanceof UserStatus.Active(var groups)
                ? Optional.of(new Principal(author, groups, Set.of()))
                : Optional.empty();
    }

    /// Opens a new pin to the item that creates it, and gives the pin the item's owners.
    AppRecord asPinOf(String item, AppRecord pin) throws PublishRefusal {
        AppRecord owned = SynchronousAppStore.save(() -> pin.withPermissions(
                new Permissions(ownersOf(item), false, Set.of(), Set.of()), store.accounts(), store.writer()));
        options.add(pin.guid(), Option.WRITERS, item);
        options.approve(pin.guid(), authorOf(item), List.of(Subject.writer(item)));
        return owned;
    }

    List<String> ownerWarnings(PublishedApp before, PublishedApp app) {
        if (before.owners().equals(app.owners())) return List.of();
        List<UserId> removed = before.owners().stream()
                .filter(it -> !app.owners().contains(it))
                .sorted()
                .toList();
        List<String> warnings = new ArrayList<>(unreadablePins(app.guid()));
        if (!removed.isEmpty())
            approvalProblems(app).forEach(it -> warnings.add("the item gets no CONNECT_API_KEY, because " + it));
        for (UserId user : removed)
            pinsOpenTo(app.guid())
                    .filter(pin -> pin.owners().contains(user) && mayRead(app.guid(), pin))
                    .limit(MAX_NAMED_PINS)
                    .forEach(pin -> warnings.add(user.value() + " still owns the pin " + pin.app()
                            + ", which this item writes; to change that, run: carrel published disallow " + pin.app()
                            + " --owner " + user.value()));
        return warnings;
    }

    /// Returns what the owners must confirm before a live version that would otherwise get a key gets one.
    private Stream<String> approvalProblems(PublishedApp app) {
        return app.history().live().stream()
                .filter(it -> keyProblem(app).isEmpty() && it.requirements().runsCode())
                .filter(it -> it.release().filter(Release::callsCarrel).isPresent())
                .flatMap(it -> Stream.of(
                        versionProblem(app, it),
                        variableProblem(app, app.variables().values())))
                .flatMap(Optional::stream);
    }

    private Stream<PublishedApp> pinsOpenTo(String item) {
        return store.all().stream().filter(pin -> isWriter(item, pin) && canBePin(pin));
    }

    /// Names the owners who keep the item from its pins. A pin that no owner may read is not revealed.
    private List<String> unreadablePins(String item) {
        Set<UserId> owners = ownersOf(item);
        List<String> problems = new ArrayList<>();
        for (PublishedApp pin : pinsOpenTo(item).toList()) {
            List<String> excluded = owners.stream()
                    .filter(it -> !AccessPolicy.itemMayRead(Set.of(it), pin.audience(false), users))
                    .map(UserId::value)
                    .sorted()
                    .toList();
            if (!excluded.isEmpty() && excluded.size() < owners.size() && problems.size() < MAX_NAMED_PINS)
                problems.add("this item cannot write the pin " + pin.app() + ", because " + String.join(", ", excluded)
                        + " may not read the pin; an owner of the pin must run: carrel published allow " + pin.app()
                        + " " + String.join(" ", excluded));
        }
        return problems;
    }

    /// Explains why the item cannot create a pin with a name that its author already uses.
    PublishRefusal nameTaken(String item, String name) {
        boolean isOtherContent = store.all().stream()
                .filter(app -> app.names().name().equals(name) && app.owners().contains(authorOf(item)))
                .anyMatch(app -> app.guid().equals(item) || (!canBePin(app) && mayRead(item, app)));
        if (!isOtherContent) return notWritable(item);
        return new PublishRefusal(
                403, "a report or app already has the name \"" + name + "\"; give the pin another name");
    }

    /// The response is the same whether or not the pin exists.
    PublishRefusal notWritable(String item) {
        List<String> problems = unreadablePins(item);
        String cause = problems.isEmpty()
                ? "this item may not write the pin. Every"
                : String.join(". Also, ", problems) + ". For any other pin, every";
        return new PublishRefusal(
                403,
                cause + " owner of the item must be able to read the pin, and an owner of"
                        + " the pin must run: carrel published options PIN writers --add "
                        + store.find(item).map(it -> it.app().value()).orElse(item));
    }

    public static PublishRefusal onlyPins() {
        return new PublishRefusal(403, "the key of published content can only read content and write versions of pins");
    }
}
