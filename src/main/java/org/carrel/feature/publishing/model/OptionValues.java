package org.carrel.feature.publishing.model;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import org.carrel.domain.replication.Dependent;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.replication.Right;
import org.carrel.domain.replication.Rights;
import org.carrel.domain.user.AccountId;

/// The stored options of one item. The values are kept by name, so that a node also preserves and merges the options
/// that only a later version knows. The component names are a storage format.
/// @param numbers 0 stands for the default
public record OptionValues(
        Map<String, Right> flags,
        Map<String, Latest<Integer>> numbers,
        Map<String, Rights> lists,
        Map<String, Latest<Approval>> approvals)
        implements Dependent {
    public static final OptionValues NONE = new OptionValues(Map.of(), Map.of(), Map.of(), Map.of());
    private static final Latest<Integer> DEFAULT_NUMBER = Latest.initial(0);

    public OptionValues {
        flags = Map.copyOf(flags);
        numbers = Map.copyOf(numbers);
        lists = Map.copyOf(lists);
        approvals = Map.copyOf(approvals);
    }

    public Right of(Option.Flag option) {
        return flags.getOrDefault(option.name(), Right.NEVER_GIVEN);
    }

    public Latest<Integer> of(Option.Count option) {
        return numbers.getOrDefault(option.name(), DEFAULT_NUMBER);
    }

    public Rights of(Option.Members option) {
        return lists.getOrDefault(option.name(), Rights.NONE);
    }

    public OptionValues with(Option.Flag option, Right next) {
        return merged(new OptionValues(Map.of(option.name(), next), Map.of(), Map.of(), Map.of()));
    }

    public OptionValues with(Option.Count option, Latest<Integer> next) {
        return merged(new OptionValues(Map.of(), Map.of(option.name(), next), Map.of(), Map.of()));
    }

    public OptionValues with(Option.Members option, Rights next) {
        return merged(new OptionValues(Map.of(), Map.of(), Map.of(option.name(), next), Map.of()));
    }

    public Optional<AccountId> approver(Approval.Subject subject) {
        return Optional.ofNullable(approvals.get(subject.name()))
                .map(Latest::value)
                .filter(it -> it.revision().equals(subject.revision()))
                .map(Approval::owner);
    }

    public OptionValues approved(List<Approval.Subject> subjects, AccountId owner, Instant now, String by) {
        Map<String, Latest<Approval>> next = new HashMap<>(approvals);
        for (Approval.Subject subject : subjects) {
            Approval approval = new Approval(owner, subject.revision());
            next.compute(
                    subject.name(),
                    (_, known) -> known == null ? Latest.firstAt(now, approval, by) : known.setAt(now, approval, by));
        }
        return new OptionValues(flags, numbers, lists, next);
    }

    public OptionValues merged(OptionValues other) {
        return new OptionValues(
                merged(flags, other.flags, Right::merged),
                merged(numbers, other.numbers, Latest::merged),
                merged(lists, other.lists, Rights::merged),
                merged(approvals, other.approvals, Latest::merged));
    }

    private static <V> Map<String, V> merged(Map<String, V> one, Map<String, V> other, BinaryOperator<V> merge) {
        Map<String, V> both = new HashMap<>(one);
        other.forEach((name, value) -> both.merge(name, value, merge));
        return both;
    }

    @Override
    public Map<String, Latest<?>> editedFields() {
        return Map.copyOf(numbers);
    }

    @Override
    public Map<String, Right> editedRights() {
        Map<String, Right> rights = new HashMap<>(flags);
        lists.forEach((option, members) -> rights.putAll(members.named(option)));
        return rights;
    }
}
