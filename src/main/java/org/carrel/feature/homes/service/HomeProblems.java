package org.carrel.feature.homes.service;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.carrel.domain.user.Owner;
import org.carrel.base.Troubles;
import org.carrel.base.Troubles.Trouble;

/// Problems with users' homes, at most one for each user. Users with the same problem are reported together.
final class HomeProblems {
    private static final int MAX_NAMED = 3;

    private final Map<Owner, Problem> problems = new ConcurrentHashMap<>();

    /// The sentence is `before`, the users' names, and `after`.
    record Problem(String before, String after, String next) {}

    /// @return whether the user had no problem before
    boolean put(Owner user, Problem problem) {
        return problems.put(user, problem) == null;
    }

    void set(Owner user, Optional<Problem> problem) {
        problem.ifPresentOrElse(present -> problems.put(user, present), () -> problems.remove(user));
    }

    void remove(Owner user) {
        problems.remove(user);
    }

    boolean has(Owner user) {
        return problems.containsKey(user);
    }

    void retain(Predicate<Owner> isRelevant) {
        problems.keySet().removeIf(isRelevant.negate());
    }

    List<Trouble> present() {
        Map<Problem, List<Owner>> users = new HashMap<>();
        problems.forEach((user, problem) ->
                users.computeIfAbsent(problem, _ -> new ArrayList<>()).add(user));
        return users.entrySet().stream()
                .map(each -> new Trouble(
                        "files",
                        each.getKey().before()
                                + some(each.getValue())
                                + each.getKey().after(),
                        each.getKey().next()))
                .sorted(Comparator.comparing(Trouble::what))
                .limit(Troubles.MOST)
                .toList();
    }

    private static String some(List<Owner> users) {
        String named =
                users.stream().sorted().limit(MAX_NAMED).map(Owner::value).collect(Collectors.joining(", "));
        return users.size() <= MAX_NAMED ? named : named + " and " + (users.size() - MAX_NAMED) + " more";
    }
}
