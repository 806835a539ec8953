package org.carrel.web.page;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.carrel.web.api.ConfirmationAnswer;
import org.carrel.web.api.TokenAnswer;
import org.carrel.web.api.TokenInfo;
import org.carrel.auth.Auth;
import org.carrel.auth.SignIn.Outcome;
import org.carrel.auth.Tokens;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.user.ClientKey;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.base.file.WriteFault;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.web.rest.ConfirmationDesk;
import org.carrel.web.rest.CsrfCheck;
import org.carrel.web.rest.Passwords;
import org.carrel.web.rest.TokenDesk;
import org.carrel.cluster.store.WriteRefused;

/// `Auth`, as the REST interface sees it.
public final class AuthFaces {
    private AuthFaces() {}

    public static Passwords passwords(Auth auth) {
        return (String user, String password, RequestHead asked) -> switch (auth.signIn()
                .attempt(user, password, asked)) {
            case Outcome.Welcome(var account) -> new Passwords.Checked.Right(account.principal());
            case Outcome.ConfirmsOnly(var account) -> new Passwords.Checked.ConfirmsOnly(account.principal());
            case Outcome.Wrong() -> new Passwords.Checked.Wrong();
            case Outcome.Wait(var left) -> new Passwords.Checked.Later(left);
            case Outcome.Busy(var left) -> new Passwords.Checked.Later(left);
            case Outcome.Barred(var bar) -> new Passwords.Checked.Refused(bar.sentence());
            case Outcome.Refused(var _, var why) -> new Passwords.Checked.Refused(why);
            case Outcome.Unreachable() -> new Passwords.Checked.Later(SignInPages.SILENCE);
        };
    }

    public static CsrfCheck csrf(Auth auth) {
        return new CsrfCheck() {
            @Override
            public Optional<String> objection(Request request) {
                return auth.csrf().objection(request);
            }

            @Override
            public String tokenFor(Request request) {
                return request.proof() == Request.Proof.COOKIE ? auth.csrf().tokenFor(request.head()) : "";
            }
        };
    }

    public static ConfirmationDesk confirmations(Auth auth, Supplier<Addresses> addresses) {
        return new ConfirmationDesk() {

            @Override
            public Optional<ConfirmationAnswer> give(Request request) {
                return auth.confirmations()
                        .give(
                                request.head(),
                                addresses.get().isPortalIsolated(request.head().authority()))
                        .map(it -> new ConfirmationAnswer(it.text(), it.expires()));
            }

            @Override
            public boolean holds(Request request, String given) {
                return auth.confirmations().holds(request.head(), given);
            }

            @Override
            public Optional<Header> signInAnew(Request request, UserId user) {
                return auth.welcome(user, request.head());
            }
        };
    }

    public static TokenDesk tokens(Auth auth, Publishing publishing) {
        Tokens tokens = auth.tokens();
        return new TokenDesk() {
            @Override
            public TokenAnswer make(UserId user, Set<Scope> scopes, Duration life) {
                try {
                    return tokens.make(user, scopes, life);
                } catch (IOException disk) {
                    throw failed("could not save the token", disk);
                }
            }

            @Override
            public Optional<TokenAnswer> take(UserId user, Set<Scope> scopes, Duration life, String digest) {
                try {
                    return tokens.take(user, scopes, life, digest);
                } catch (IOException disk) {
                    throw failed("could not save the token", disk);
                }
            }

            @Override
            public Optional<TokenAnswer> takeSigned(UserId user, String digest, ClientKey key) {
                try {
                    return tokens.takeSigned(user, digest, key);
                } catch (IOException disk) {
                    throw failed("could not save the token", disk);
                }
            }

            @Override
            public void requirePublisher(Principal who) throws PublishRefusal {
                publishing.requirePublisher(who);
            }

            @Override
            public List<TokenInfo> list(UserId user) {
                return tokens.list(user);
            }

            @Override
            public boolean revoke(UserId user, String id) {
                try {
                    return tokens.revoke(user, id);
                } catch (IOException disk) {
                    throw failed("could not revoke the token", disk);
                }
            }
        };
    }

    private static UncheckedIOException failed(String what, IOException cause) {
        return cause instanceof WriteRefused
                ? new UncheckedIOException(what + ": " + cause.getMessage(), cause)
                : WriteFault.unwritten(what, cause);
    }
}
