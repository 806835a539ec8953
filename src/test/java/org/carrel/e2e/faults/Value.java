package org.carrel.e2e.faults;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

/// The model of something that a change replaces as a whole, such as a deadline. All nodes must end up with the last
/// acknowledged change. If both sides of a partition have changed the value, a removal wins, and an alert must report
/// a later change that has lost.
final class Value {
    static final String REMOVED = "";

    interface Reader {
        String read(Gateway at) throws Exception;
    }

    private final String name;
    private final Optional<String> subject;
    private final Reader reader;
    private final LinkedHashMap<Gateway, String> lastChanges = new LinkedHashMap<>();
    /// A request that has failed may still have taken effect.
    private final Set<String> unacknowledged = new HashSet<>();
    private String settled = REMOVED;
    private String lastRead = REMOVED;

    /// @param subject how the alert about a conflict names the value; empty if either side may win without an alert
    Value(String name, Optional<String> subject, Reader reader) {
        this.name = name;
        this.subject = subject;
        this.reader = reader;
    }

    /// @param request throws unless the cluster acknowledges the change
    /// @return the line for the action log
    String change(Gateway at, String value, Callable<?> request) throws Exception {
        Picker.onlyIf(!value.equals(lastChanges.getOrDefault(at, settled)));
        unacknowledged.add(value);
        request.call();
        unacknowledged.remove(value);
        lastChanges.putLast(at, value);
        return "set %s to '%s'".formatted(name, value);
    }

    List<String> violations(Cluster cluster) throws Exception {
        Map<Gateway, String> views = new LinkedHashMap<>();
        for (Gateway gateway : cluster.gateways) views.put(gateway, reader.read(gateway));
        lastRead = views.get(cluster.gateways.getFirst());
        if (Set.copyOf(views.values()).size() > 1) return List.of("the nodes disagree about " + name + "\n" + views);
        return isCorrect(lastRead, cluster)
                ? List.of()
                : List.of("%s is '%s'\nit was '%s', and the last changes were %s"
                        .formatted(name, lastRead, settled, lastChanges));
    }

    private boolean isCorrect(String value, Cluster cluster) throws Exception {
        if (unacknowledged.contains(value)) return true;
        if (lastChanges.isEmpty()) return value.equals(settled);
        if (!lastChanges.containsValue(value)) return false;
        if (subject.isEmpty() || value.equals(REMOVED)) return true;
        return !lastChanges.containsValue(REMOVED)
                && (value.equals(lastChanges.lastEntry().getValue()) || cluster.hasAlertAbout(subject.get()));
    }

    /// Ends the round with the value that the check has read.
    void settle() {
        settled = lastRead;
        lastChanges.clear();
        unacknowledged.clear();
    }
}
