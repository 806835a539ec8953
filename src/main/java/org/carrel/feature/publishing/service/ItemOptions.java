package org.carrel.feature.publishing.service;

import static org.carrel.domain.Require.require;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.domain.replication.Rights;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.Approval;
import org.carrel.feature.publishing.model.Option;
import org.carrel.feature.publishing.model.OptionValues;
import org.carrel.feature.publishing.model.PublishedApp;

/// Stores the options of published items on all nodes. Reading never blocks. Taking a permission away wins over a
/// concurrent grant, and works on a full disk. [OptionEditor] checks who may make a change.
public final class ItemOptions {
    public static final RecordType<OptionValues> TYPE = RecordType.of(
                    "published-options", OptionValues.class, OptionValues::merged, PublishedAppStore.MAX_RECORDS)
            .readBy(NodeGroup.ALL_NODES);

    static final int MAX_MEMBERS = 50;
    /// Removed members stay in the record, so that a node with outdated data cannot restore them.
    static final int MAX_MEMBERS_EVER = 500;

    private final PublishedAppStore apps;
    private final PerAppRecords<OptionValues> records;

    public ItemOptions(PublishedAppStore apps, ReplicatedMap<OptionValues> map) {
        this.apps = apps;
        records = apps.attach(map);
        map.subscribe((_, _) -> apps.signalChange());
    }

    public boolean isOn(String guid, Option.Flag option) {
        return values(guid).of(option).inForce();
    }

    /// @return empty if the default applies
    public OptionalInt number(String guid, Option.Count option) {
        int number = values(guid).of(option).value();
        return number == 0 ? OptionalInt.empty() : OptionalInt.of(number);
    }

    public boolean lists(String guid, Option.Members option, String member) {
        return values(guid).of(option).get(member).inForce() && !isDeleted(member);
    }

    public Set<String> members(String guid, Option.Members option) {
        return existing(values(guid).of(option));
    }

    public void set(String guid, Option.Flag option, boolean isOn) throws PublishRefusal {
        if (isOn) update(guid, it -> it.with(option, it.of(option).grant(records.writer())));
        else enforce(guid, it -> it.with(option, it.of(option).revoke(records.writer())));
    }

    public void set(String guid, Option.Count option, OptionalInt number) throws PublishRefusal {
        update(
                guid,
                it -> it.with(option, it.of(option).setAt(records.map().now(), number.orElse(0), records.writer())));
    }

    /// Turns off the permissions that only public items show, so that opening the item again does not restore them.
    /// This method does not wait for other nodes.
    void closeToVisitors(String guid) {
        OptionValues known = values(guid);
        for (Option.Flag flag : List.of(Option.KEYLESS, Option.VISITOR_KEY))
            if (known.of(flag).inForce())
                records.map().merge(Map.of(guid, known.with(flag, known.of(flag).revoke(records.writer()))));
    }

    public void add(String guid, Option.Members option, String member) throws PublishRefusal {
        change(guid, option, Set.of(member), Set.of());
    }

    /// Makes the whole change or nothing. A member of both sets stays in the list.
    public void change(String guid, Option.Members option, Set<String> added, Set<String> removed)
            throws PublishRefusal {
        if (added.isEmpty()) enforce(guid, it -> it.with(option, without(it.of(option), removed)));
        else update(guid, it -> it.with(option, with(without(it.of(option), removed), added)));
    }

    void approve(String guid, UserId owner, List<Approval.Subject> subjects) throws PublishRefusal {
        AccountId account = apps.accounts().idOf(owner);
        if (!subjects.isEmpty())
            enforce(guid, it -> it.approved(subjects, account, records.map().now(), records.writer()));
    }

    /// Returns the user who approved the subject, if that user is still an owner.
    Optional<UserId> approver(PublishedApp app, Approval.Subject subject) {
        return values(app.guid())
                .approver(subject)
                .flatMap(apps.accounts()::ownerOf)
                .filter(app.owners()::contains);
    }

    private Rights with(Rights list, Set<String> added) {
        Set<String> wanted = new HashSet<>(existing(list));
        wanted.addAll(added);
        Rights next = list.set(wanted, records.writer());
        require(
                wanted.size() <= MAX_MEMBERS
                        && next.members().size()
                                <= Math.max(MAX_MEMBERS_EVER, list.members().size()),
                Message.of(
                        "option.list-full",
                        "a list can have at most {max} entries, and {ever} different entries over time",
                        MAX_MEMBERS,
                        MAX_MEMBERS_EVER));
        return next;
    }

    /// Also revokes a member that is not listed, because another gateway may be adding it.
    private Rights without(Rights list, Set<String> removed) {
        Rights next = list;
        for (String member : removed)
            if (next.members().containsKey(member) || next.members().size() < MAX_MEMBERS_EVER)
                next = next.revoke(member, records.writer());
        return next;
    }

    private Set<String> existing(Rights list) {
        return list.inForce().stream().filter(it -> !isDeleted(it)).collect(Collectors.toSet());
    }

    private boolean isDeleted(String member) {
        return apps.findIncludingDeleted(member).filter(PublishedApp::deleted).isPresent();
    }

    private OptionValues values(String guid) {
        return records.get(guid).orElse(OptionValues.NONE);
    }

    private void update(String guid, UnaryOperator<OptionValues> change) throws PublishRefusal {
        records.update(guid, known -> change.apply(known.orElse(OptionValues.NONE)));
    }

    private void enforce(String guid, UnaryOperator<OptionValues> change) throws PublishRefusal {
        records.enforce(guid, known -> change.apply(known.orElse(OptionValues.NONE)));
    }
}
