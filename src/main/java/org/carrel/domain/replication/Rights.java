package org.carrel.domain.replication;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// A replicated set of rights, such as a user's group memberships. Each right is merged separately. If one node revokes
/// a right while another grants it, the revocation wins.
/// @param members the rights by name. Revoked rights stay in the map, so that a node with outdated data cannot restore
///     them
/// @param others the revocations for all names that are not in `members`. COMPAT(c597d6f5): For example, an earlier
///     Carrel version sends a complete list of rights. That list must also revoke rights that this node has never seen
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

    /// Returns a copy in which exactly the `wanted` rights are in force. Rights that already have the correct state
    /// are not modified.
    public Rights set(Set<String> wanted, String by) {
        Map<String, Right> next = new HashMap<>(members);
        wanted.forEach(member -> next.putIfAbsent(member, others));
        next.replaceAll((member, right) -> right.set(wanted.contains(member), by));
        return new Rights(next, others);
    }

    /// Revokes one right even if it is not in force, because another node may be granting it concurrently.
    public Rights revoke(String member, String by) {
        Map<String, Right> next = new HashMap<>(members);
        next.put(member, get(member).revoke(by));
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

    /// Returns the rights by the names that an alert about a discarded grant shows, such as `group staff`.
    public Map<String, Right> named(String kind) {
        Map<String, Right> named = new HashMap<>();
        members.forEach((member, right) -> named.put(kind + " " + member, right));
        return named;
    }
}
