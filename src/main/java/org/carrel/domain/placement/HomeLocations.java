package org.carrel.domain.placement;

import static org.carrel.domain.Require.require;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;

/// Maps each user to their home node, as known to one node.
/// @param entries at most `MAX_ENTRIES` entries
public record HomeLocations(Map<Owner, Entry> entries) {
    public static final int MAX_ENTRIES = 100_000;
    public static final HomeLocations EMPTY = new HomeLocations(Map.of());

    /// The location of one home directory.
    /// @param version starts at 1 and increases each time the home directory moves. It is not reset when another
    ///     account takes over the user name
    /// @param account the account that owns the home directory. COMPAT(c597d6f5): Empty if the owner is not a
    ///     person, or if an earlier Carrel release reported the entry
    public record Entry(NodeName node, long version, Optional<AccountId> account) {
        private static final Comparator<Entry> WINNER_LAST = Comparator.comparingLong(Entry::version)
                .thenComparing(entry -> entry.node().value(), Comparator.reverseOrder())
                .thenComparing(entry -> entry.account().map(AccountId::value).orElse(""));

        public Entry {
            require(version > 0, "the version number of a home directory's location must be at least 1");
        }

        public Entry(NodeName node, long version) {
            this(node, version, Optional.empty());
        }

        /// Returns the entry with the higher version. The versions can be equal if both sides of a network
        /// partition chose a home node. The node whose name sorts first then wins.
        public Entry merge(Entry other) {
            return WINNER_LAST.compare(this, other) >= 0 ? this : other;
        }
    }

    public HomeLocations {
        entries = Map.copyOf(entries);
    }

    public Optional<NodeName> of(Owner user) {
        return entry(user).map(Entry::node);
    }

    public Optional<Entry> entry(Owner user) {
        return Optional.ofNullable(entries.get(user));
    }

    public HomeLocations with(Owner user, Entry entry) {
        Map<Owner, Entry> all = new HashMap<>(entries);
        all.merge(user, entry, Entry::merge);
        return new HomeLocations(all);
    }
}
