package org.carrel.feature.publishing.legacy;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.auth.identity.Accounts;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.replication.ChangeCounts;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.accounts.ListedAccounts;
import org.carrel.feature.publishing.model.AccountNames;
import org.carrel.feature.publishing.model.AppNames;
import org.carrel.feature.publishing.model.AppRecord;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.VersionHistory;

/// COMPAT(c597d6f5): A published app in the format that earlier Carrel versions store and send. The names of the record
/// components are part of that format.
public record LegacyApp(
        String guid,
        int id,
        UserId publisher,
        Instant created,
        Stamped<AppNames> names,
        Stamped<Permissions> permissions,
        Stamped<Boolean> trusted,
        StampedVariables variables,
        History history,
        boolean deleted) {

    /// @param at the stamp. Earlier Carrel versions use the time in milliseconds as the stamp, and keep the value
    ///     with the highest stamp.
    public record Stamped<T>(long at, T value) {}

    /// @param byName the variables; an empty value means that the variable was removed
    public record StampedVariables(Map<String, Stamped<Optional<SecretValue>>> byName) {}

    public record History(List<AppVersion> versions, List<TimedDeployment> deployments, Set<UserId> uploaders) {
        VersionHistory current() {
            return VersionHistory.NONE.merged(new VersionHistory(
                    versions, deployments.stream().map(TimedDeployment::current).toList()));
        }
    }

    /// A deployment in the legacy format, which orders deployments by time instead of by sequence number.
    public record TimedDeployment(
            String id,
            int version,
            UserId by,
            Instant at,
            boolean activates,
            Optional<NodeName> builder,
            Deployment.Outcome outcome) {
        static TimedDeployment of(Deployment it) {
            return new TimedDeployment(
                    it.id(), it.version(), it.by(), it.at(), it.activates(), it.builder(), it.outcome());
        }

        public Deployment current() {
            return new Deployment(id, at.toEpochMilli(), version, by, at, activates, builder, outcome);
        }
    }

    /// A request to build a version of an app. The build node does not store `app`, so the stamps in `app` do not
    /// matter.
    public record Build(LegacyApp app, TimedDeployment deployment) {
        public static Build of(PublishedApp app, Deployment deployment) {
            return new Build(LegacyApp.of(app, ChangeCounts.NONE), TimedDeployment.of(deployment));
        }
    }

    /// @param changes the change counts, which are exported as stamps
    static LegacyApp of(PublishedApp app, ChangeCounts changes) {
        Map<String, Stamped<Optional<SecretValue>>> variables = new HashMap<>();
        app.variables()
                .byName()
                .forEach((name, variable) ->
                        variables.put(name, new Stamped<>(changes.of(AppRecord.variablePart(name)), variable.value())));
        List<TimedDeployment> deployments =
                app.history().deployments().stream().map(TimedDeployment::of).toList();
        return new LegacyApp(
                app.guid(),
                app.id(),
                app.publisher(),
                app.created(),
                new Stamped<>(changes.of(AppRecord.LABELS), app.names()),
                new Stamped<>(changes.of(AppRecord.RIGHTS), acceptable(app.guid(), app.permissions())),
                new Stamped<>(changes.of(AppRecord.TRUST), app.trusted()),
                new StampedVariables(variables),
                new History(app.history().versions(), deployments, app.authors()),
                app.deleted());
    }

    /// Adjusts the permissions so that earlier Carrel versions accept them. An app without an owner gets a
    /// placeholder owner. If a merge has made a list of users or groups too long, the list is truncated.
    private static Permissions acceptable(String guid, Permissions permissions) {
        Set<UserId> owners = permissions.owners().isEmpty() ? Set.of(placeholderOwner(guid)) : permissions.owners();
        return new Permissions(
                limited(owners), permissions.everybody(), limited(permissions.users()), limited(permissions.groups()));
    }

    static UserId placeholderOwner(String guid) {
        return new UserId("_no-owner." + guid);
    }

    private static <T extends Comparable<? super T>> Set<T> limited(Set<T> all) {
        return all.stream().sorted().limit(Permissions.MAX_ENTRIES).collect(Collectors.toSet());
    }

    /// Converts the app for use in a build, which needs no account IDs.
    public PublishedApp view() {
        AccountNames byName = new ListedAccounts(Accounts.BY_NAME);
        return new AppImport(this, byName).mergeInto(Optional.empty()).view(byName);
    }
}
