package org.carrel.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.Routes;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;

/// Calls a route with every kind of credential and every combination of scopes, and compares the result with a table
/// that is written independently of `AccessPolicy`.
public final class AccessMatrix {
    private static final InetAddress UNLISTED = InetAddress.ofLiteral("192.0.2.7");
    /// An API that accepts listed networks must be set up with a network that contains this address.
    public static final InetAddress LISTED = InetAddress.ofLiteral("198.51.100.7");

    /// The GUID of the item whose content key is among the credentials.
    private static final String ITEM = "00000000-0000-4000-8000-000000000001";

    private AccessMatrix() {}

    private record Caller(AuthMethod authMethod, Set<Scope> scopes, InetAddress address, boolean isItem) {
        static final Caller CONTENT_KEY = new Caller(AuthMethod.TOKEN, Set.of(), UNLISTED, true);

        Caller(AuthMethod authMethod, Set<Scope> scopes) {
            this(authMethod, scopes, UNLISTED, false);
        }

        boolean has(Scope scope) {
            return scopes.contains(scope);
        }

        boolean meets(AccessRule rule) {
            if (isItem) return rule == AccessRule.ANYONE || rule == AccessRule.CONTENT || rule == AccessRule.WRITE_PIN;
            boolean trusted = authMethod == AuthMethod.PASSWORD || authMethod == AuthMethod.LOCAL;
            boolean publishToken = authMethod == AuthMethod.TOKEN && has(Scope.PUBLISH);
            return switch (rule) {
                case ANYONE -> true;
                case USE -> has(Scope.USE) || has(Scope.ADMIN);
                case USE_OR_PUBLISH -> has(Scope.USE) || has(Scope.ADMIN) || has(Scope.PUBLISH);
                case ADMIN -> has(Scope.ADMIN);
                case PASSWORD -> authMethod == AuthMethod.PASSWORD;
                case PASSWORD_OR_SOCKET -> trusted;
                case ADMIN_PASSWORD -> trusted && has(Scope.ADMIN);
                case LOCAL_SOCKET -> authMethod == AuthMethod.LOCAL;
                case PUBLISH -> trusted || publishToken;
                case PUBLISH_TOKEN, WRITE_PIN -> publishToken;
                case CONTENT ->
                    authMethod == AuthMethod.TOKEN && (has(Scope.CONTENT) || has(Scope.USE) || has(Scope.PUBLISH));
                case PAGE, SESSION -> has(Scope.USE);
                case ADMIN_PAGE -> has(Scope.USE) && has(Scope.ADMIN);
                case METRICS -> has(Scope.METRICS) || has(Scope.ADMIN);
                case NODES -> has(Scope.NODES);
                case NODES_OR_LISTED_NETWORK -> has(Scope.NODES) || address.equals(LISTED);
                case POOL -> has(Scope.POOL) && authMethod != AuthMethod.COOKIE;
            };
        }

        TestRequest send(TestRequest request) {
            Set<String> groups = has(Scope.ADMIN) ? Set.of("admin", "publishers") : Set.of("publishers");
            TestRequest remote = request.from(address);
            if (isItem) return remote.by(Principal.ofItem(ITEM), authMethod);
            return authMethod == AuthMethod.NONE
                    ? remote
                    : remote.by(new Principal(new UserId("ada"), groups, scopes), authMethod);
        }
    }

    private static List<Caller> callers() {
        Set<Scope> all = EnumSet.allOf(Scope.class);
        List<Caller> callers =
                new ArrayList<>(List.of(new Caller(AuthMethod.NONE, Set.of()), new Caller(AuthMethod.LOCAL, all)));
        callers.add(new Caller(AuthMethod.NONE, Set.of(), LISTED, false));
        callers.add(Caller.CONTENT_KEY);
        for (AuthMethod authMethod : List.of(AuthMethod.COOKIE, AuthMethod.PASSWORD)) {
            callers.add(new Caller(authMethod, Set.of(Scope.USE)));
            callers.add(new Caller(authMethod, all));
        }
        for (int bits = 0; bits < 1 << all.size(); bits++) {
            Set<Scope> scopes = EnumSet.noneOf(Scope.class);
            for (Scope scope : all) if ((bits >> scope.ordinal() & 1) == 1) scopes.add(scope);
            callers.add(new Caller(AuthMethod.TOKEN, scopes));
        }
        return callers;
    }

    /// @param isDenial recognizes the router's denials in a text made of the status, the headers and the body
    public static void check(Handler router, TestRequest request, AccessRule rule, Predicate<String> isDenial)
            throws Exception {
        for (Caller caller : callers()) {
            String response = text(router.answer(caller.send(request)));
            assertThat(isDenial.test(response))
                    .as("%s %s (%s) is denied to %s: %.200s", request.method(), request.path(), rule, caller, response)
                    .isEqualTo(!caller.meets(rule));
        }
    }

    /// Checks every row of the table, except the public ones.
    /// @return the patterns of the public rows
    public static List<String> check(Handler router, Routes routes, Predicate<String> isDenial) throws Exception {
        List<String> open = new ArrayList<>();
        for (Routes.Row row : routes.rows()) {
            if (row.rule() == AccessRule.ANYONE) {
                open.add(row.pattern());
                continue;
            }
            String methods = row.methods().replace(Routes.ANY_METHOD, "GET, POST, PUT, DELETE");
            for (String method : methods.split(", "))
                check(router, TestRequest.of(method, row.pattern().replace("*", "")), row.rule(), isDenial);
        }
        return open;
    }

    private static String text(Answer answer) {
        if (answer instanceof Answer.Events(var feed)) feed.close();
        return answer instanceof Answer.Whole whole
                ? whole.status() + " " + whole.headers() + new String(whole.body(), StandardCharsets.UTF_8)
                : "200 a stream";
    }
}
