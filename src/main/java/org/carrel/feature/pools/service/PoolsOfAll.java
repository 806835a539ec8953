package org.carrel.feature.pools.service;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.user.UserId;
import org.carrel.cluster.MetadataStore;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The pools of the whole cluster. A node says by its metadata which it manages (`manages.<pool>`). Where several
/// do, all ask the first of them that answers, so that there is one line of those who wait; any other would do as
/// well.
public final class PoolsOfAll implements Pools {
    private static final Logger log = LoggerFactory.getLogger(PoolsOfAll.class);
    private static final String MANAGES = "manages.";
    private static final long BETWEEN_USES = Duration.ofSeconds(20).toNanos();
    private static final int USERS_MOST = 10_000;

    private final Views views;
    private final Nodes nodes;
    private final Map<Use, Long> uses = new ConcurrentHashMap<>();

    private record Use(String pool, UserId user) {}

    private record Manager(NodeName node, boolean isSilent, Set<String> pools) {}

    private interface Call<T> {
        T at(Pools pools) throws IOException, InterruptedException;
    }

    public PoolsOfAll(Views views, Nodes nodes) {
        this.views = views;
        this.nodes = nodes;
    }

    /// Says which pools this node manages, and no longer which it did.
    public static void announce(List<PoolSettings> managed, MetadataStore own) throws IOException {
        Map<String, String> now =
                managed.stream().map(PoolSettings::name).collect(Collectors.toMap(name -> MANAGES + name, _ -> "yes"));
        Set<String> over =
                new HashSet<>(own.change(Metadata.Change.NOTHING).entries().keySet());
        over.removeIf(key -> !key.startsWith(MANAGES) || now.containsKey(key));
        for (String key : over)
            log.warn(
                    "a pool is no longer managed by this node. Unless another node manages"
                            + " the pool, the pool's machines keep running and incur costs. To stop the"
                            + " machines, add the pool to the settings again and drain it. Remove the"
                            + " pool only after all of its machines have stopped. pool={}",
                    key.substring(MANAGES.length()));
        if (!now.isEmpty() || !over.isEmpty()) own.change(new Metadata.Change(now, over));
    }

    /// Those that answer first, by name.
    private List<Manager> managers() {
        List<Manager> managers = new ArrayList<>();
        for (NodeFacts facts : views.current().nodes()) managers.add(manager(facts, false));
        for (OtherNode other : views.current().others().values())
            other.hint()
                    .ifPresent(
                            hint -> managers.add(manager(hint.facts(), other.state() == OtherNode.State.UNREACHABLE)));
        managers.removeIf(manager -> manager.pools().isEmpty());
        managers.sort(Comparator.comparing(Manager::isSilent)
                .thenComparing(manager -> manager.node().value()));
        return managers;
    }

    private static Manager manager(NodeFacts facts, boolean isSilent) {
        Set<String> pools = facts.metadata().entries().keySet().stream()
                .filter(key -> key.startsWith(MANAGES))
                .map(key -> key.substring(MANAGES.length()))
                .collect(Collectors.toSet());
        return new Manager(facts.name(), isSilent, pools);
    }

    private <T> T ask(String pool, Call<T> call) throws IOException, InterruptedException {
        List<Manager> all = managers();
        Optional<IOException> silent = Optional.empty();
        for (Manager manager : all)
            if (manager.pools().contains(pool))
                try {
                    return call.at(nodes.at(manager.node()).api(Pools.class));
                } catch (IOException next) {
                    silent = silent.or(() -> Optional.of(next));
                }
        if (silent.isPresent()) throw silent.get();
        Set<String> names = new TreeSet<>();
        all.forEach(manager -> names.addAll(manager.pools()));
        throw new IllegalArgumentException("pool \"" + pool + "\" not found; "
                + (names.isEmpty()
                        ? "no pools are configured on any node"
                        : "available pools: " + String.join(", ", names)));
    }

    /// Nobody waits for a node that is known to be out of reach.
    @Override
    public Heard all() throws IOException, InterruptedException {
        Map<String, Pool> found = new TreeMap<>();
        List<Manager> silent = new ArrayList<>();
        String why = "";
        for (Manager manager : managers()) {
            if (isListed(manager.pools(), found)) continue;
            try {
                if (manager.isSilent()) throw new IOException("unreachable");
                // who has just begun knows less than another manager of the same pool
                for (Pool pool : nodes.at(manager.node()).api(Pools.class).all().pools())
                    found.merge(pool.rules().name(), pool, (before, next) -> before.isListed() ? before : next);
            } catch (IOException unheard) {
                silent.add(manager);
                why = " (" + unheard.getMessage() + ")";
            }
        }
        silent.removeIf(manager -> found.keySet().containsAll(manager.pools()));
        Heard heard = new Heard(
                List.copyOf(found.values()), silent.stream().map(Manager::node).toList());
        if (found.isEmpty() && !silent.isEmpty())
            throw new IOException(heard.gap().orElseThrow() + why);
        return heard;
    }

    private static boolean isListed(Set<String> pools, Map<String, Pool> found) {
        return pools.stream()
                .allMatch(name -> found.containsKey(name) && found.get(name).isListed());
    }

    @Override
    public Wanted want(String pool, UserId user) throws IOException, InterruptedException {
        return ask(pool, pools -> pools.want(pool, user));
    }

    @Override
    public void giveBack(String pool, UserId user) throws IOException, InterruptedException {
        ask(pool, pools -> {
            pools.giveBack(pool, user);
            return true;
        });
    }

    /// Idle times are minutes, so telling it now and then is enough.
    @Override
    public void used(String pool, UserId user) {
        Use use = new Use(pool, user);
        long now = System.nanoTime();
        Long before = uses.get(use);
        if (before != null && now - before < BETWEEN_USES) return;
        if (uses.size() >= USERS_MOST) uses.clear();
        uses.put(use, now);
        for (Manager manager : managers())
            if (manager.pools().contains(pool))
                try {
                    nodes.at(manager.node()).api(Pools.class).used(pool, user);
                    return;
                } catch (IOException silent) {
                    // said by whoever asks for something
                }
    }

    @Override
    public void resize(String pool, Optional<Integer> minFree, Optional<Integer> max)
            throws IOException, InterruptedException {
        ask(pool, pools -> {
            pools.resize(pool, minFree, max);
            return true;
        });
    }

    @Override
    public void drain(String pool, boolean draining) throws IOException, InterruptedException {
        ask(pool, pools -> {
            pools.drain(pool, draining);
            return true;
        });
    }

    @Override
    public void retire(String pool, int slot, boolean now) throws IOException, InterruptedException {
        ask(pool, pools -> {
            pools.retire(pool, slot, now);
            return true;
        });
    }
}
