package org.carrel.legacy;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.publish.AccountNames;
import org.carrel.domain.publish.AppLabels;
import org.carrel.domain.publish.AppNames;
import org.carrel.domain.publish.AppRecord;
import org.carrel.domain.publish.AppRights;
import org.carrel.domain.publish.Permissions;
import org.carrel.domain.publish.Variables;
import org.carrel.domain.replication.ChangeCounts;
import org.carrel.domain.replication.Right;
import org.carrel.domain.replication.Rights;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.legacy.LegacyApp.Stamped;

/// Applies an earlier version's copy of an app to the app's record.
///
/// A part is applied unless its stamp is below the part's change count, which is the stamp that this node sends. The
/// count is then raised to the stamp, so an echo changes nothing. If the record still differs from the copy, because a
/// grant was refused, the count is raised by one more, and the earlier version takes this node's value.
///
/// The earlier versions send only their latest state and pass on each other's, so a grant cannot be told from a copy
/// that missed a revocation. They can therefore lift only their own revocations, never one from an upgraded node.
record AppImport(LegacyApp old, AccountNames accounts) {
    /// All nodes record the earlier versions' revocations under this writer, with counters made from the stamps.
    private static final String WRITER = "legacy";

    AppRecord into(Optional<AppRecord> known) {
        AppRecord app = known.orElseGet(
                () -> AppRecord.empty(old.guid(), old.id(), accounts.idOf(old.publisher()), old.created()));
        app = withTrust(withRights(withLabels(app)));
        for (var variable : old.variables().byName().entrySet())
            app = withVariable(app, variable.getKey(), variable.getValue());
        app = app.with(app.history().merged(old.history().current())).withUploaders(newUploaders(app));
        return old.deleted() ? app.delete() : app;
    }

    private AppRecord withLabels(AppRecord app) {
        Stamped<AppNames> names = old.names();
        if (isStale(names, app, AppRecord.LABELS)) return app;
        AppLabels labels = app.labels().set(names.value(), writerOf(names));
        return app.with(
                labels,
                app.rights(),
                app.trusted(),
                app.variables(),
                counted(app, AppRecord.LABELS, names, labels.names()));
    }

    private AppRecord withRights(AppRecord app) {
        Stamped<Permissions> received = old.permissions();
        if (isStale(received, app, AppRecord.RIGHTS)) return app;
        Permissions wanted = received.value();
        AppRights before = app.rights();
        AppRights rights = new AppRights(
                applied(before.owners(), accountsOf(wanted.owners(), before.owners()), received.at()),
                applied(before.everybody(), wanted.everybody(), received.at()),
                applied(before.viewers(), accountsOf(wanted.users(), before.viewers()), received.at()),
                applied(before.groups(), wanted.groups(), received.at()));
        AppRecord changed = app.with(app.labels(), rights, app.trusted(), app.variables(), app.changes());
        Permissions sent = LegacyApp.of(changed.view(accounts), app.changes())
                .permissions()
                .value();
        return app.with(
                app.labels(), rights, app.trusted(), app.variables(), counted(app, AppRecord.RIGHTS, received, sent));
    }

    /// The accounts that a list of names stands for. A name that is already listed keeps its account, so a newcomer
    /// with a removed user's name gains nothing. Removed accounts are never sent, so their absence means nothing.
    private Set<String> accountsOf(Set<UserId> names, Rights known) {
        Set<String> ids = new HashSet<>();
        Set<UserId> added = new HashSet<>(names);
        added.remove(LegacyApp.placeholderOwner(old.guid()));
        for (String id : known.inForce()) {
            AccountId account = new AccountId(id);
            List<UserId> its = namesOf(account);
            if (accounts.nameOf(account).isEmpty() || its.stream().anyMatch(names::contains)) ids.add(id);
            its.forEach(added::remove);
        }
        added.forEach(name -> ids.add(accounts.idOf(name).value()));
        return ids;
    }

    private Set<AccountId> newUploaders(AppRecord app) {
        Set<UserId> added = new HashSet<>(old.history().uploaders());
        app.uploaders().forEach(account -> namesOf(account).forEach(added::remove));
        namesOf(app.publisher()).forEach(added::remove);
        return added.stream().map(accounts::idOf).collect(Collectors.toSet());
    }

    private List<UserId> namesOf(AccountId account) {
        return Stream.concat(Stream.of(account.firstName()), accounts.nameOf(account).stream())
                .toList();
    }

    private AppRecord withTrust(AppRecord app) {
        Stamped<Boolean> received = old.trusted();
        if (isStale(received, app, AppRecord.TRUST)) return app;
        Right trusted = applied(app.trusted(), received.value(), received.at());
        return app.with(
                app.labels(),
                app.rights(),
                trusted,
                app.variables(),
                counted(app, AppRecord.TRUST, received, trusted.inForce()));
    }

    private static AppRecord withVariable(AppRecord app, String name, Stamped<Optional<SecretValue>> received) {
        String part = AppRecord.variablePart(name);
        if (app.deleted() || isStale(received, app, part)) return app;
        Map<String, Variables.Variable> all = new HashMap<>(app.variables().byName());
        Variables.Variable variable = all.getOrDefault(name, Variables.Variable.UNSET);
        if (!all.containsKey(name) || !variable.value().equals(received.value())) {
            Right present = applied(variable.present(), received.value().isPresent(), received.at());
            Variables.Setting setting = new Variables.Setting(
                    received.value().filter(_ -> present.inForce()), Instant.ofEpochMilli(received.at()));
            variable = new Variables.Variable(variable.setting().set(setting, writerOf(received)), present);
        }
        all.put(name, variable);
        return app.with(
                app.labels(),
                app.rights(),
                app.trusted(),
                new Variables(all),
                counted(app, part, received, variable.value()));
    }

    private static Right applied(Right right, boolean inForce, long stamp) {
        if (inForce == right.inForce()) return right;
        return right.merged(new Right(inForce, Map.of(WRITER, 2 * stamp + (inForce ? 0 : 1))));
    }

    private static Rights applied(Rights rights, Set<String> inForce, long stamp) {
        Map<String, Right> members = new HashMap<>(rights.members());
        inForce.forEach(member -> members.putIfAbsent(member, Right.GIVEN));
        members.replaceAll((member, right) -> applied(right, inForce.contains(member), stamp));
        return new Rights(members, rights.others());
    }

    private static boolean isStale(Stamped<?> received, AppRecord app, String part) {
        return received.at() < app.changes().of(part);
    }

    private static <T> ChangeCounts counted(AppRecord app, String part, Stamped<T> received, T result) {
        return app.changes().atLeast(part, received.at() + (result.equals(received.value()) ? 0 : 1));
    }

    /// The same on every node that imports this value.
    private static String writerOf(Stamped<?> received) {
        return "legacy-" + received.at() + "-" + Objects.hashCode(received.value());
    }
}
