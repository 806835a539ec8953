package org.carrel.web.page;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.carrel.api.ConfirmationAnswer;
import org.carrel.api.TokenAnswer;
import org.carrel.api.TokenInfo;
import org.carrel.auth.Auth;
import org.carrel.auth.SignInService.Outcome;
import org.carrel.auth.Tokens;
import org.carrel.base.file.WriteFault;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.ClientKey;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.web.rest.ConfirmationService;
import org.carrel.web.rest.CsrfCheck;
import org.carrel.web.rest.PasswordChecker;
import org.carrel.web.rest.TokenService;

/// Adapts `Auth` to the interfaces that the REST API uses.
public final class AuthRestAdapters {
    private AuthRestAdapters() {}

    public static PasswordChecker passwords(Auth auth) {
        return (String user, String password, Request request) -> switch (auth.signIn()
                .attempt(user, password, request)) {
            case Outcome.Success(var account) -> new PasswordChecker.Checked.Correct(account.principal());
            case Outcome.ConfirmsOnly(var account) -> new PasswordChecker.Checked.ConfirmsOnly(account.principal());
            case Outcome.InvalidCredentials() -> new PasswordChecker.Checked.Incorrect();
            case Outcome.Throttled(var left) -> new PasswordChecker.Checked.Throttled(left);
            case Outcome.Busy(var left) -> new PasswordChecker.Checked.Throttled(left);
            case Outcome.Blocked(var restriction) -> new PasswordChecker.Checked.Refused(restriction.message());
            case Outcome.Refused(var _, var reason) -> new PasswordChecker.Checked.Refused(reason);
            case Outcome.Unreachable() -> new PasswordChecker.Checked.Throttled(SignInPages.UNREACHABLE_RETRY_DELAY);
        };
    }

    public static CsrfCheck csrf(Auth auth) {
        return new CsrfCheck() {
            @Override
            public Optional<Message> rejectionReason(Request request) {
                return auth.csrf().checkRequest(request);
            }

            @Override
            public String tokenFor(Request request) {
                return request.authMethod() == Request.AuthMethod.COOKIE
                        ? auth.csrf().tokenFor(request.head())
                        : "";
            }
        };
    }

    public static ConfirmationService confirmations(Auth auth, Supplier<Addresses> addresses) {
        return new ConfirmationService() {

            @Override
            public Optional<ConfirmationAnswer> issue(Request request) {
                return auth.confirmations()
                        .issue(
                                request.head(),
                                addresses.get().isPortalIsolated(request.head().authority()))
                        .map(it -> new ConfirmationAnswer(it.text(), it.expires()));
            }

            @Override
            public boolean isValid(Request request, String given) {
                return auth.confirmations().isValid(request.head(), given);
            }

            @Override
            public Optional<Header> renewSignIn(Request request, UserId user) {
                return auth.newSignInCookie(user, request.head());
            }
        };
    }

    public static TokenService tokens(Auth auth) {
        Tokens tokens = auth.tokens();
        return new TokenService() {
            @Override
            public TokenAnswer create(UserId user, Set<Scope> scopes, Duration lifetime) {
                return write("could not save the token", () -> tokens.create(user, scopes, lifetime));
            }

            @Override
            public Optional<TokenAnswer> register(UserId user, Set<Scope> scopes, Duration lifetime, String digest) {
                return write("could not save the token", () -> tokens.registerDigest(user, scopes, lifetime, digest));
            }

            @Override
            public Optional<TokenAnswer> registerSigned(UserId user, String digest, ClientKey key) {
                return write("could not save the token", () -> tokens.registerSigned(user, digest, key));
            }

            @Override
            public List<TokenInfo> list(UserId user) {
                return tokens.list(user);
            }

            @Override
            public boolean revoke(UserId user, String id) {
                return write("could not revoke the token", () -> tokens.revoke(user, id));
            }
        };
    }

    private interface TokenChange<T> {
        T apply() throws IOException;
    }

    private static <T> T write(String failure, TokenChange<T> change) {
        try {
            return change.apply();
        } catch (WriteRefused refused) {
            throw new UncheckedIOException(failure + ": " + refused.getMessage(), refused);
        } catch (IOException disk) {
            throw WriteFault.toUserError(failure, disk);
        }
    }
}
