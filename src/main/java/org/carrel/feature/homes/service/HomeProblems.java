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
import java.util.stream.Stream;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.domain.user.Owner;
import org.jspecify.annotations.Nullable;

/// Problems with users' homes, at most one for each user. Users with the same problem are reported together.
final class HomeProblems {
    private static final int MAX_NAMED = 3;

    private final Map<Owner, Problem> problems = new ConcurrentHashMap<>();

    /// An alert that lacks only the value of its placeholder `{users}`.
    record Problem(AlertType type, List<String> namesAndValues) {
        static Problem of(AlertType type, @Nullable Object... namesAndValues) {
            return new Problem(
                    type, Stream.of(namesAndValues).map(String::valueOf).toList());
        }

        /// A type that is declared per user is not grouped, so that administrators are notified of each further user.
        private Stream<Alert> alerts(List<Owner> users) {
            return type.subject().contains("users")
                    ? users.stream().map(it -> about(formatUsers(List.of(it))))
                    : Stream.of(about(formatUsers(users)));
        }

        private Alert about(String users) {
            return type.with(Stream.concat(namesAndValues.stream(), Stream.of("users", users))
                    .toArray());
        }
    }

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

    List<Alert> alerts() {
        Map<Problem, List<Owner>> users = new HashMap<>();
        problems.forEach((user, problem) ->
                users.computeIfAbsent(problem, _ -> new ArrayList<>()).add(user));
        return users.entrySet().stream()
                .flatMap(each -> each.getKey().alerts(each.getValue()))
                .sorted(Comparator.comparing(Alert::what))
                .limit(AlertSource.MAX_ALERTS)
                .toList();
    }

    private static String formatUsers(List<Owner> users) {
        String named =
                users.stream().sorted().limit(MAX_NAMED).map(Owner::value).collect(Collectors.joining(", "));
        return users.size() <= MAX_NAMED ? named : named + " and " + (users.size() - MAX_NAMED) + " more";
    }
}
