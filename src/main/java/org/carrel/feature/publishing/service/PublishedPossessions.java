package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.identity.Possessions;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.domain.app.AppId;
import org.carrel.domain.replication.Rights;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.AppRecord;
import org.carrel.feature.publishing.model.Permissions;

/// Decides which published items a hand-over transfers: those that the user published and still owned, and
/// those of which the user was the only owner. Also reports what earlier hand-overs grant beyond that.
public record PublishedPossessions(PublishedAppStore store, Accounts accounts) implements Possessions, AlertSource {
    private static final AlertType INHERITED_ACCESS = AlertType.warning(
                    "published.inherited-access",
                    "an earlier hand-over gives {users} access to /app/{app}, which was shared with a removed user",
                    "ask the item's owners to remove these users from its permissions. The owners can then add"
                            + " them again if they should keep the access")
            .per("app")
            .clusterWide();

    @Override
    public List<Item> of(Leaver leaver) {
        return apps().flatMap(app -> itemOf(app, leaver).stream()).toList();
    }

    private static Optional<Item> itemOf(AppRecord app, Leaver leaver) {
        if (isOwningPublisher(app, leaver) || isOnlyOwner(app, leaver)) return item(app, "owner", true);
        if (ids(app.rights().owners()).anyMatch(leaver.is())) return item(app, "co-owner", false);
        return ids(app.rights().viewers()).anyMatch(leaver.is()) ? item(app, "reader", false) : Optional.empty();
    }

    private static Optional<Item> item(AppRecord app, String role, boolean isTransferred) {
        return Optional.of(new Item("published", addressOf(app).value(), role, isTransferred));
    }

    /// The publisher's entry follows the hand-over by itself, so only other owners need a change.
    @Override
    public void transfer(Leaver leaver, UserId recipient) throws IOException {
        for (AppRecord app : apps().toList())
            if (isOnlyOwner(app, leaver) && !isOwningPublisher(app, leaver))
                store.change(app.guid(), known -> withOwner(known, recipient));
    }

    private AppRecord withOwner(AppRecord app, UserId owner) {
        Permissions now = app.permissions(store.accounts());
        Set<UserId> owners =
                Stream.concat(now.owners().stream(), Stream.of(owner)).collect(Collectors.toSet());
        Permissions wanted = new Permissions(owners, now.everybody(), now.users(), now.groups());
        return app.withPermissions(wanted, store.accounts(), store.writer());
    }

    private static boolean isOwningPublisher(AppRecord app, Leaver leaver) {
        return leaver.owns().test(app.publisher()) && ids(app.rights().owners()).anyMatch(app.publisher()::equals);
    }

    private static boolean isOnlyOwner(AppRecord app, Leaver leaver) {
        return ids(app.rights().owners()).anyMatch(leaver.is())
                && ids(app.rights().owners()).allMatch(leaver.owns());
    }

    @Override
    public List<Alert> activeAlerts() {
        return apps().flatMap(app -> inheritedAccess(app).stream())
                .limit(MAX_ALERTS)
                .toList();
    }

    private Optional<Alert> inheritedAccess(AppRecord app) {
        boolean hasOneOwner = app.rights().owners().inForce().size() == 1;
        Stream<AccountId> coOwners =
                ids(app.rights().owners()).filter(id -> !hasOneOwner && !id.equals(app.publisher()));
        String heirs = Stream.concat(coOwners, ids(app.rights().viewers()))
                .flatMap(id -> heirOf(id).stream())
                .map(UserId::value)
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
        return heirs.isEmpty()
                ? Optional.empty()
                : Optional.of(INHERITED_ACCESS.with("users", heirs, "app", addressOf(app)));
    }

    /// Returns the other person who holds what was shared with a removed account. A namesake in a users
    /// file is the same person, whose import was undone.
    private Optional<UserId> heirOf(AccountId account) {
        if (!accounts.isRemoved(account)) return Optional.empty();
        return accounts.nameOf(account)
                .filter(heir -> !heir.equals(account.originalName())
                        || accounts.idOf(heir).derivedGeneration().isEmpty());
    }

    private Stream<AppRecord> apps() {
        return store.resolved().stream().filter(app -> !app.deleted());
    }

    private static AppId addressOf(AppRecord app) {
        return app.labels().names().app();
    }

    private static Stream<AccountId> ids(Rights rights) {
        return rights.inForce().stream().map(AccountId::new);
    }
}
