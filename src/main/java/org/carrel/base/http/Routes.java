package org.carrel.base.http;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.Denial;
import org.carrel.domain.machine.AddressRange;

/// A table of routes, each with its access rule. A route's handler runs only after `AccessPolicy` has allowed the
/// request. The first matching path pattern is used, so list specific patterns before general ones.
/// @param refuser converts a denial to the response that the clients of these routes expect
/// @param networks the networks from which some rules admit clients without a credential
public record Routes(List<Row> rows, Refuser refuser, List<AddressRange> networks) {
    public static final String READ = "GET, HEAD";
    public static final String ANY_METHOD = "*";

    public Routes {
        rows = List.copyOf(rows);
        networks = List.copyOf(networks);
    }

    public Routes(List<Row> rows, Refuser refuser) {
        this(rows, refuser, List.of());
    }

    /// @param methods as in the header `Allow`, or `ANY_METHOD`
    /// @param pattern a path, or the start of a path followed by `*`
    public record Row(String methods, String pattern, AccessRule rule, Handler handler) {
        boolean matches(String path) {
            return pattern.endsWith("*")
                    ? path.regionMatches(0, pattern, 0, pattern.length() - 1)
                    : path.equals(pattern);
        }

        boolean serves(String method) {
            return methods.equals(ANY_METHOD) || List.of(methods.split(", ")).contains(method);
        }
    }

    @FunctionalInterface
    public interface Refuser {
        Answer refuse(Request request, Denial denial) throws IOException, InterruptedException;
    }

    /// @return empty if no route has this path and method
    public Optional<Answer> answer(Request request) throws IOException, InterruptedException {
        return answer(request, request.head().path());
    }

    /// @param path the part of the request's path that the patterns describe
    public Optional<Answer> answer(Request request, String path) throws IOException, InterruptedException {
        for (Row row : rowsOf(path)) {
            if (!row.serves(request.head().method())) continue;
            Optional<Denial> denial = AccessPolicy.denial(request.requester(networks), row.rule());
            return Optional.of(
                    denial.isPresent()
                            ? refuser.refuse(request, denial.get())
                            : row.handler().answer(request));
        }
        return Optional.empty();
    }

    public boolean hasRoute(String path) {
        return rows.stream().anyMatch(row -> row.matches(path));
    }

    /// The value of the header `Allow` for this path.
    public String methodsOf(String path) {
        return rowsOf(path).stream().map(Row::methods).collect(Collectors.joining(", "));
    }

    private List<Row> rowsOf(String path) {
        for (Row first : rows)
            if (first.matches(path))
                return rows.stream()
                        .filter(row -> row.pattern().equals(first.pattern()))
                        .toList();
        return List.of();
    }
}
