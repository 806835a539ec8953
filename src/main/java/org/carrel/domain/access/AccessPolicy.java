package org.carrel.domain.access;

import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Audience;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.Visitor;

/// The access decision. Each method lists the cases that are allowed; everything else is denied.
public final class AccessPolicy {
    private static final Optional<Denial> ALLOWED = Optional.empty();
    private static final Optional<Denial> UNAUTHENTICATED = Optional.of(new Denial.Unauthenticated());
    private static final Optional<Denial> PASSWORD_REQUIRED = Optional.of(new Denial.PasswordRequired());

    private AccessPolicy() {}

    /// Decides whether the requester may call a route that has this rule.
    /// @return empty if the call is allowed
    public static Optional<Denial> denial(Requester requester, AccessRule rule) {
        Credential credential = requester.credential();
        return switch (rule) {
            case ANYONE -> ALLOWED;
            case USE -> needs(requester, Scope.USE, Scope.ADMIN);
            case USE_OR_PUBLISH -> needs(requester, Scope.USE, Scope.ADMIN, Scope.PUBLISH);
            case ADMIN -> needs(requester, Scope.ADMIN);
            case PASSWORD -> credential == Credential.PASSWORD ? needsUser(requester) : PASSWORD_REQUIRED;
            case ADMIN_PASSWORD ->
                switch (credential) {
                    case PASSWORD, LOCAL_SOCKET -> needs(requester, Scope.ADMIN);
                    case NONE, COOKIE, TOKEN -> PASSWORD_REQUIRED;
                };
            case PUBLISH ->
                switch (credential) {
                    case TOKEN -> needs(requester, Scope.PUBLISH);
                    case PASSWORD, LOCAL_SOCKET -> needsUser(requester);
                    case NONE, COOKIE -> PASSWORD_REQUIRED;
                };
            case PUBLISH_TOKEN -> credential == Credential.TOKEN ? needs(requester, Scope.PUBLISH) : UNAUTHENTICATED;
            case PAGE -> needs(requester, Scope.USE);
            case ADMIN_PAGE -> needs(requester, Scope.USE).or(() -> needs(requester, Scope.ADMIN));
            case SESSION ->
                requester.principal().filter(AccessPolicy::opensSessions).isPresent()
                        ? ALLOWED
                        : needs(requester, Scope.USE);
            case METRICS -> requester.sameMachine() ? ALLOWED : needs(requester, Scope.METRICS, Scope.ADMIN);
            case NODES -> needs(requester, Scope.NODES);
            case POOL -> credential == Credential.COOKIE ? UNAUTHENTICATED : needs(requester, Scope.POOL);
        };
    }

    public static boolean allows(Requester requester, AccessRule rule) {
        return denial(requester, rule).isEmpty();
    }

    private static Optional<Denial> needsUser(Requester requester) {
        return requester.principal().isPresent() ? ALLOWED : UNAUTHENTICATED;
    }

    /// @param alternatives scopes that are accepted instead of `scope`
    private static Optional<Denial> needs(Requester requester, Scope scope, Scope... alternatives) {
        if (requester.principal().isEmpty()) return UNAUTHENTICATED;
        Principal principal = requester.principal().get();
        if (principal.may(scope)) return ALLOWED;
        for (Scope alternative : alternatives) if (principal.may(alternative)) return ALLOWED;
        return Optional.of(new Denial.MissingScope(scope));
    }

    /// The rule `SESSION`, for callers that have only a principal.
    public static boolean opensSessions(Principal who) {
        return who.may(Scope.USE) || who.user() instanceof Visitor;
    }

    /// Users do not start services; administrators launch them.
    public static boolean mayStart(Principal who, App app) {
        return app.service().isEmpty() && app.audience().includes(who);
    }

    /// A front's client can do everything that the service can do, so the audience must name the user or one of the
    /// user's groups. An audience of "everybody" is not enough.
    public static boolean mayUseFront(Principal who, Audience audience) {
        return opensSessions(who) && audience.names(who);
    }
}
