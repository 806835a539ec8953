package org.carrel.web.rest;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.registry.UserDesk.Outcome;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request.Proof;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.Users;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.ConfirmationAnswer;
import org.carrel.web.api.ConfirmationRequest;
import org.carrel.web.api.PasswordRequest;
import org.carrel.web.rest.Route.Shape;

/// One's own password, and proving on a page who one is.
public final class OwnAccountResources {
    private final Users users;
    private final FreshProof freshProof;
    private final ConfirmationDesk confirmations;
    private final Audit audit;

    public OwnAccountResources(Users users, FreshProof freshProof, ConfirmationDesk confirmations, Audit audit) {
        this.users = users;
        this.freshProof = freshProof;
        this.confirmations = confirmations;
        this.audit = audit;
    }

    public List<Route> routes() {
        return List.of(
                Route.post(
                                ApiWords.CONFIRMATION,
                                "confirm",
                                "Confirm your password. In a browser, this is required before"
                                        + " a sensitive change, such as editing a user")
                        .to(AccessRule.USE)
                        .takes(ConfirmationRequest.class)
                        .answers(
                                200,
                                new Shape.Record(ConfirmationAnswer.class),
                                "your password was confirmed. Send the confirmation value from this"
                                        + " response with each request that makes a sensitive change")
                        .fails(409, "the request was not authenticated with a browser cookie")
                        .fails(429, "too many password attempts; the Retry-After header says when to try again")
                        .by(this::confirm),
                Route.post(ApiWords.OWN_SIGN_OUTS, "signOutElsewhere", "Sign out of all your other browsers")
                        .to(AccessRule.USE)
                        .answers(
                                204,
                                new Shape.Nothing(),
                                "you are signed out in your other browsers; your"
                                        + " tokens and running app sessions are not affected")
                        .by(this::signOutElsewhere),
                Route.post(ApiWords.OWN_PASSWORD, "changePassword", "Change your password")
                        .to(AccessRule.PASSWORD)
                        .takes(PasswordRequest.class)
                        .answers(
                                204,
                                new Shape.Nothing(),
                                "the password was changed, and you are signed out in your other browsers")
                        .fails(
                                409,
                                "your password is managed outside Carrel; the 'detail' field says where to change it")
                        .fails(429, "too many password attempts; the Retry-After header says when to try again")
                        .by(this::changePassword));
    }

    private Answer confirm(ApiCall apiCall) throws IOException, InterruptedException {
        if (apiCall.request().proof() != Proof.COOKIE)
            throw apiCall.refuse(
                    409,
                    "password confirmation is only for browsers. API clients must send the user"
                            + " name and password with the request itself (HTTP Basic authentication)");
        ConfirmationRequest given = apiCall.body(ConfirmationRequest.class);
        String password =
                Optional.ofNullable(given.password()).orElseThrow(() -> apiCall.refuse(400, "password: is required"));
        UserId asker = apiCall.asker().person();
        String typed =
                Optional.ofNullable(given.user()).filter(it -> !it.isBlank()).orElse(asker.value());
        // another status than 401, by which pages know that they are signed out
        Principal proven;
        try {
            proven = freshProof.check(apiCall, typed, password);
        } catch (Refusal refusal) {
            throw refusal.answer().status() == 401
                    ? new Refusal(Problems.named(apiCall.head(), 403, "wrong", "incorrect user name or password"))
                    : refusal;
        }
        if (!proven.user().equals(asker))
            throw new Refusal(Problems.named(apiCall.head(), 403, "wrong", "you are signed in as " + asker));
        return ApiCall.json(
                200,
                confirmations
                        .give(apiCall.request())
                        .orElseThrow(() -> apiCall.refuse(409, "you are signed out in this browser; sign in again")));
    }

    private Answer signOutElsewhere(ApiCall apiCall) throws IOException {
        UserId user = apiCall.asker().person();
        users.signOuts().everywhere(user, apiCall.head());
        audit.note(Entry.of(What.SIGN_OUT, user, Entry.OK).with("user", user).asked(apiCall.head()));
        return Answer.empty(204);
    }

    private Answer changePassword(ApiCall apiCall) throws IOException, InterruptedException {
        UserId user = apiCall.asker().person();
        String password = apiCall.body(PasswordRequest.class).password();
        PasswordHash.objection(password, user).ifPresent(why -> {
            throw apiCall.refuse(400, why);
        });
        if (users.file().find(user).isPresent()) throw inFile(apiCall);
        if (users.desk().confirmsByRedirect(user))
            throw apiCall.refuse(409, "you sign in through an identity provider; change your password there");
        return switch (users.desk().password(user, PasswordHash.of(password))) {
            case Outcome.Done(var changed) -> {
                audit.note(Entry.of(What.PASSWORD_CHANGED, user, Entry.OK)
                        .with("user", changed.user())
                        .asked(apiCall.head()));
                Answer.Whole done = Answer.empty(204);
                // signed in by a proxy, whose word counts on whatever the password is
                if (changed.subject().isPresent()) {
                    users.signOuts().everywhere(user, apiCall.head());
                    yield done;
                }
                yield apiCall.request().proof() != Proof.COOKIE
                        ? done
                        : confirmations
                                .signInAnew(apiCall.request(), user)
                                .map(cookie -> done.with(cookie.name(), cookie.value()))
                                .orElse(done);
            }
            case Outcome.Unknown() -> throw inFile(apiCall);
            case Outcome.Refused(var why) -> throw apiCall.refuse(409, why);
        };
    }

    private static Refusal inFile(ApiCall apiCall) {
        return apiCall.refuse(
                409, "your password is set in the users file; ask an administrator to change it in that file");
    }
}
