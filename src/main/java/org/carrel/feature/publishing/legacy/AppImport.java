package org.carrel.feature.publishing.legacy;

import static org.carrel.peer.legacy.LegacyRights.confirmed;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.app.Variables;
import org.carrel.domain.replication.ChangeCounts;
import org.carrel.domain.replication.Right;
import org.carrel.domain.replication.Rights;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.legacy.LegacyApp.Stamped;
import org.carrel.feature.publishing.model.AccountNames;
import org.carrel.feature.publishing.model.AppLabels;
import org.carrel.feature.publishing.model.AppNames;
import org.carrel.feature.publishing.model.AppRecord;
import org.carrel.feature.publishing.model.AppRights;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.peer.legacy.LegacyRights;

/// COMPAT(c597d6f5): Merges an app from an older node, which runs an earlier version of Carrel, into the local
/// [AppRecord].
///
/// Older nodes put a stamp on each part of an app, such as its names or its permissions. This node counts the changes
/// to each part and sends that count as the stamp. It handles a received part as follows:
/// * If the stamp is below the count, or the part only repeats what this node sent, the part is ignored.
/// * Otherwise, [LegacyRights] translates the part, and the count rises to the stamp.
/// * If the translation refuses a grant, the count rises to the stamp plus one. The older node then takes over this
///   node's value.
///
/// Older nodes send only their latest state, and they also forward each other's state. This node therefore cannot tell
/// whether an older node granted a right again or only missed its revocation. For that reason, older nodes may undo
/// their own revocations, but never those of an upgraded node.
record AppImport(LegacyApp old, AccountNames accounts) {
    AppRecord mergeInto(Optional<AppRecord> known) {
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
        AppLabels known = app.labels();
        if (!isNew(names, app, AppRecord.LABELS, known.names())) return app;
        AppLabels labels = new AppLabels(
                confirmed(known.name(), names.at(), names.value().name()),
                confirmed(known.title(), names.at(), names.value().title()),
                confirmed(known.address(), names.at(), known.addressFor(names.value())),
                known.description());
        ChangeCounts counts = updatedCounts(app, AppRecord.LABELS, names, labels.names());
        return app.with(labels, app.rights(), app.trusted(), app.variables(), counts);
    }

    private AppRecord withRights(AppRecord app) {
        Stamped<Permissions> received = old.permissions();
        if (!isNew(received, app, AppRecord.RIGHTS, sentPermissions(app))) return app;
        Permissions wanted = received.value();
        AppRights before = app.rights();
        AppRights rights = new AppRights(
                applied(before.owners(), accountsOf(wanted.owners(), before.owners()), received.at()),
                applied(before.everybody(), wanted.everybody(), received.at()),
                applied(before.viewers(), accountsOf(wanted.users(), before.viewers()), received.at()),
                applied(before.groups(), wanted.groups(), received.at()));
        AppRecord changed = app.with(app.labels(), rights, app.trusted(), app.variables(), app.changes());
        ChangeCounts counts = updatedCounts(app, AppRecord.RIGHTS, received, sentPermissions(changed));
        return app.with(app.labels(), rights, app.trusted(), app.variables(), counts);
    }

    private Permissions sentPermissions(AppRecord app) {
        return LegacyApp.of(app.view(accounts), app.changes()).permissions().value();
    }

    /// Resolves the user names that an older node sent to account IDs.
    ///
    /// If a name belongs to an account in `known`, the name resolves to that account. A new user who reuses a
    /// removed user's name thus gains no rights.
    ///
    /// Removed accounts in `known` stay in the result. Nodes never send removed accounts, so their absence from
    /// `names` is not a revocation.
    private Set<String> accountsOf(Set<UserId> names, Rights known) {
        Set<String> ids = new HashSet<>();
        Set<UserId> added = new HashSet<>(names);
        added.remove(LegacyApp.placeholderOwner(old.guid()));
        for (String id : known.inForce()) {
            AccountId account = new AccountId(id);
            List<UserId> accountNames = namesOf(account);
            if (accounts.ownerOf(account).isEmpty() || accountNames.stream().anyMatch(names::contains)) ids.add(id);
            accountNames.forEach(added::remove);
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
        return Stream.concat(Stream.of(account.originalName()), accounts.ownerOf(account).stream())
                .toList();
    }

    private AppRecord withTrust(AppRecord app) {
        Stamped<Boolean> received = old.trusted();
        if (!isNew(received, app, AppRecord.TRUST, app.trusted().inForce())) return app;
        Right trusted = applied(app.trusted(), received.value(), received.at());
        ChangeCounts counts = updatedCounts(app, AppRecord.TRUST, received, trusted.inForce());
        return app.with(app.labels(), app.rights(), trusted, app.variables(), counts);
    }

    private static AppRecord withVariable(AppRecord app, String name, Stamped<Optional<SecretValue>> received) {
        String part = AppRecord.variablePart(name);
        if (app.deleted() || !isNew(received, app, part, app.variables().valueOf(name))) return app;
        Map<String, Variables.Variable> all = new HashMap<>(app.variables().byName());
        Variables.Variable known = all.getOrDefault(name, Variables.Variable.UNSET);
        Right present = applied(known.present(), received.value().isPresent(), received.at());
        Variables.Setting setting = new Variables.Setting(
                received.value().filter(_ -> present.inForce()), Instant.ofEpochMilli(received.at()));
        Variables.Variable variable =
                new Variables.Variable(confirmed(known.setting(), received.at(), setting), present);
        all.put(name, variable);
        ChangeCounts counts = updatedCounts(app, part, received, variable.value());
        return app.with(app.labels(), app.rights(), app.trusted(), new Variables(all), counts);
    }

    private static Right applied(Right right, boolean inForce, long stamp) {
        return LegacyRights.imported(right, stamp, inForce, false);
    }

    private static Rights applied(Rights rights, Set<String> inForce, long stamp) {
        return LegacyRights.imported(rights, stamp, inForce, inForce);
    }

    /// Returns whether a part of an app that an older node sent contains a change to import.
    /// @param sent the value of the same part that this node sends to older nodes
    private static <T> boolean isNew(Stamped<T> received, AppRecord app, String part, T sent) {
        long count = app.changes().of(part);
        return received.at() > count
                || received.at() == count && !received.value().equals(sent);
    }

    private static <T> ChangeCounts updatedCounts(AppRecord app, String part, Stamped<T> received, T result) {
        return app.changes().atLeast(part, received.at() + (result.equals(received.value()) ? 0 : 1));
    }
}
