package org.carrel.domain.replication;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// A set of rights, such as the groups of a user. Each member is merged separately, and removing a member wins over
/// adding it concurrently.
/// @param members includes the removed ones, so that a node that missed a removal cannot undo it
/// @param others  the revocations that apply to every member that is not listed. They let a complete list, such as
///                one from an earlier version, revoke members that this node has never seen.
public record Rights(Map<String, Right> members, Right others) {
    public static final Rights NONE = new Rights(Map.of(), Right.NEVER_GIVEN);

    public Rights {
        members = Map.copyOf(members);
    }

    public static Rights of(Set<String> members) {
        return new Rights(
                members.stream().collect(Collectors.toMap(member -> member, _ -> Right.GIVEN)), Right.NEVER_GIVEN);
    }

    public Set<String> inForce() {
        return members.entrySet().stream()
                .filter(member -> member.getValue().inForce())
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    /// Adds and removes members until exactly the wanted ones are in force. The other members are left untouched.
    public Rights set(Set<String> wanted, String by) {
        Map<String, Right> next = new HashMap<>(members);
        wanted.forEach(member -> next.putIfAbsent(member, others));
        next.replaceAll((member, right) -> right.set(wanted.contains(member), by));
        return new Rights(next, others);
    }

    public Rights merged(Rights other) {
        Map<String, Right> both = new HashMap<>(members);
        both.putAll(other.members);
        both.replaceAll((member, _) -> get(member).merged(other.get(member)));
        return new Rights(both, others.merged(other.others));
    }

    public Right get(String member) {
        return members.getOrDefault(member, others);
    }
}
