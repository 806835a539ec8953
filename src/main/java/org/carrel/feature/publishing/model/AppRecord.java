package org.carrel.feature.publishing.model;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.Require;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.app.Variables;
import org.carrel.domain.replication.ChangeCounts;
import org.carrel.domain.replication.Edited;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.replication.Right;
import org.carrel.domain.replication.Rights;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;

/// A published app in the replicated store. Any gateway may change its copy, and the copies are [#merged] until they
/// agree. The names of the record components are part of the storage format.
///
/// In every method, `by` is the writer ID of the local store.
/// @param guid identifies the app permanently
/// @param id identifies the app to older publishing clients
/// @param trusted whether an administrator allows the app to share the portal's web origin (docs/adr/0004)
/// @param uploaders the accounts that uploaded any version, including versions that are no longer kept
/// @param deleted whether the app was permanently deleted. The record is kept, so that a node that was offline cannot
///     restore the app
public record AppRecord(
        String guid,
        int id,
        AccountId publisher,
        Instant created,
        AppLabels labels,
        AppRights rights,
        Right trusted,
        Variables variables,
        VersionHistory history,
        Set<AccountId> uploaders,
        boolean deleted,
        ChangeCounts changes)
        implements Edited {

    public static final Comparator<AppRecord> OLDEST_FIRST =
            Comparator.comparing(AppRecord::created).thenComparing(AppRecord::guid);

    // The keys under which `changes` counts changes.
    public static final String LABELS = "labels";
    public static final String RIGHTS = "rights";
    public static final String TRUST = "trust";

    public AppRecord {
        Require.matching(Published.GUID, guid, "an app GUID");
        variables = deleted ? Variables.NONE : variables;
        history = deleted ? VersionHistory.NONE : history;
        uploaders = Set.copyOf(uploaders);
    }

    /// Returns the key under which `changes` counts the changes to a variable.
    public static String variablePart(String name) {
        return "$" + name;
    }

    /// An app without a name, an owner or a version.
    public static AppRecord empty(String guid, int id, AccountId publisher, Instant created) {
        return new AppRecord(
                guid,
                id,
                publisher,
                created,
                AppLabels.NONE,
                AppRights.NONE,
                Right.NEVER_GIVEN,
                Variables.NONE,
                VersionHistory.NONE,
                Set.of(),
                false,
                ChangeCounts.NONE);
    }

    /// A new app that only its publisher can see.
    public static AppRecord create(String guid, int id, AccountId publisher, AppNames names, Instant now, String by) {
        AppRights rights =
                new AppRights(Rights.of(Set.of(publisher.value())), Right.NEVER_GIVEN, Rights.NONE, Rights.NONE);
        return empty(guid, id, publisher, now).withNames(names, now, by).with(rights, by);
    }

    public Permissions permissions(AccountNames accounts) {
        return rights.permissions(accounts, publisher);
    }

    public boolean hasFormerOwner(AccountNames accounts) {
        return rights.hasFormerOwner(accounts, publisher);
    }

    /// Returns the app with its account IDs resolved to the current user names.
    public PublishedApp view(AccountNames accounts) {
        Permissions permissions = permissions(accounts);
        Set<UserId> authors = Stream.concat(Stream.of(publisher), uploaders.stream())
                .flatMap(account -> accounts.ownerOf(account).stream())
                .filter(permissions.owners()::contains)
                .collect(Collectors.toSet());
        return new PublishedApp(
                guid,
                id,
                accounts.ownerOf(publisher).orElseGet(publisher::originalName),
                created,
                labels.names(),
                labels.description().value(),
                permissions,
                authors,
                trusted.inForce(),
                variables,
                history.renumbered(),
                deleted,
                Optional.empty());
    }

    public AppRecord withNames(AppNames names, Instant now, String by) {
        return with(labels.set(names, now, changes.revisionOf(LABELS), by), by);
    }

    /// Sets the description without updating the counts in `changes`. COMPAT(c597d6f5): Those counts exist for earlier
    /// Carrel versions, which do not support descriptions.
    public AppRecord withDescription(String description, Instant now, String by) {
        return with(labels.described(description, now, by), rights, trusted, variables, changes);
    }

    public AppRecord withAddress(AppAddress address, String by) {
        return with(labels.at(address, changes.revisionOf(LABELS), by), by);
    }

    private AppRecord with(AppLabels next, String by) {
        if (next.equals(labels)) return this;
        return with(next, rights, trusted, variables, changes.increment(LABELS, by));
    }

    public AppRecord withPermissions(Permissions wanted, AccountNames accounts, String by) {
        return with(rights.set(wanted, accounts, publisher, changes.revisionOf(RIGHTS), by), by);
    }

    private AppRecord with(AppRights next, String by) {
        if (next.equals(rights)) return this;
        return with(labels, next, trusted, variables, changes.increment(RIGHTS, by));
    }

    public AppRecord withTrusted(boolean wanted, String by) {
        if (wanted == trusted.inForce()) return this;
        Right next = changes.revisionOf(TRUST).set(trusted, wanted, by);
        return with(labels, rights, next, variables, changes.increment(TRUST, by));
    }

    /// @param values the variables to set. An empty value removes the variable
    public AppRecord withVariables(Map<String, Optional<SecretValue>> values, Instant now, String by) {
        Variables next = variables.with(values, now, name -> changes.revisionOf(variablePart(name)), by);
        ChangeCounts counts = changes;
        for (String name : values.keySet())
            if (!next.valueOf(name).equals(variables.valueOf(name))) counts = counts.increment(variablePart(name), by);
        return with(labels, rights, trusted, next, counts);
    }

    public AppRecord withoutRemovedValues() {
        Variables next = variables.withoutRemovedValues();
        return next.equals(variables) ? this : with(labels, rights, trusted, next, changes);
    }

    public AppRecord with(
            AppLabels labels, AppRights rights, Right trusted, Variables variables, ChangeCounts changes) {
        return new AppRecord(
                guid, id, publisher, created, labels, rights, trusted, variables, history, uploaders, deleted, changes);
    }

    public AppRecord with(VersionHistory next) {
        if (next.equals(history)) return this;
        return new AppRecord(
                guid, id, publisher, created, labels, rights, trusted, variables, next, uploaders, deleted, changes);
    }

    public AppRecord withUploaders(Set<AccountId> more) {
        return new AppRecord(
                guid,
                id,
                publisher,
                created,
                labels,
                rights,
                trusted,
                variables,
                history,
                union(uploaders, more),
                deleted,
                changes);
    }

    public AppRecord delete() {
        return new AppRecord(
                guid, id, publisher, created, labels, rights, trusted, variables, history, uploaders, true, changes);
    }

    /// Returns whether this record revokes access or removes data compared with `before`. Such a change must take
    /// effect even if the disk is full.
    public boolean takesAwayFrom(AppRecord before) {
        return deleted && !before.deleted
                || before.trusted.inForce() && !trusted.inForce()
                || rights.lacksAnyOf(before.rights)
                || !variables
                        .values()
                        .keySet()
                        .containsAll(before.variables.values().keySet());
    }

    /// @param other a record with the same GUID
    public AppRecord merged(AppRecord other) {
        return new AppRecord(
                guid,
                id,
                // COMPAT(c597d6f5): When two nodes import an app from an earlier Carrel version, they may resolve its
                // publisher to different accounts.
                publisher.compareTo(other.publisher) <= 0 ? publisher : other.publisher,
                created,
                labels.merged(other.labels),
                rights.merged(other.rights),
                trusted.merged(other.trusted),
                variables.merged(other.variables),
                history.merged(other.history),
                union(uploaders, other.uploaders),
                deleted || other.deleted,
                changes.merged(other.changes));
    }

    private static Set<AccountId> union(Set<AccountId> one, Set<AccountId> other) {
        return Stream.concat(one.stream(), other.stream()).collect(Collectors.toSet());
    }

    @Override
    public Map<String, Latest<?>> editedFields() {
        if (deleted) return Map.of();
        Map<String, Latest<?>> fields = new HashMap<>(Map.of(
                "name",
                labels.name(),
                "title",
                labels.title(),
                "description",
                labels.description(),
                "address",
                labels.address()));
        fields.putAll(variables.editedFields());
        // A merge keeps the deployments of both sides, so only a deletion can discard this change.
        fields.put("deployment", new Latest<>(history.nextSequence(), "", ""));
        return fields;
    }

    @Override
    public Map<String, Right> editedRights() {
        Map<String, Right> all = new HashMap<>(Map.of("trusted", trusted, "everybody", rights.everybody()));
        all.putAll(rights.owners().named("owner"));
        all.putAll(rights.viewers().named("viewer"));
        all.putAll(rights.groups().named("group"));
        return all;
    }

    @Override
    public Optional<String> displayName() {
        return Optional.of(labels.name().value());
    }

    @Override
    public boolean wasDeleted() {
        return deleted;
    }
}
