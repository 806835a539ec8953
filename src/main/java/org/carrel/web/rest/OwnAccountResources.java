package org.carrel.web.rest;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.api.ConfirmationAnswer;
import org.carrel.api.ConfirmationRequest;
import org.carrel.api.PasswordRequest;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.registry.UserService;
import org.carrel.auth.registry.UserService.Outcome;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;

/// Provides the REST endpoints with which users change or confirm their own password and sign out of other browsers.
public record OwnAccountResources(
        UserService users,
        UserDirectory file,
        SignOuts signOuts,
        Reauthenticator reauthenticator,
        ConfirmationService confirmations,
        Audit audit) {
    public List<Route> routes() {
        return List.of(
                Route.post(
                                ApiProtocol.CONFIRMATION,
                                "confirm",
                                "Confirm your password. In a browser, this is required before"
                                        + " a sensitive change, such as editing a user")
                        .requires(AccessRule.USE)
                        .requestBody(ConfirmationRequest.class)
                        .answers(
                                200,
                                ConfirmationAnswer.class,
                                "your password was confirmed. Send the confirmation value from this"
                                        + " response with each request that makes a sensitive change")
                        .fails(409, "the request was not authenticated with a browser cookie")
                        .fails(429, "too many password attempts; the Retry-After header says when to try again")
                        .handledBy(this::confirm),
                Route.post(ApiProtocol.OWN_SIGN_OUTS, "signOutElsewhere", "Sign out of all your other browsers")
                        .requires(AccessRule.USE)
                        .answersNoContent("you are signed out in your other browsers; your"
                                + " tokens and running app sessions are not affected")
                        .handledBy(this::signOutElsewhere),
                Route.post(ApiProtocol.OWN_PASSWORD, "changePassword", "Change your password")
                        .requires(AccessRule.PASSWORD)
                        .requestBody(PasswordRequest.class)
                        .answersNoContent("the password was changed, and you are signed out in your other browsers")
                        .fails(
                                409,
                                "your password is managed outside Carrel; the 'detail' field says where to change it")
                        .fails(429, "too many password attempts; the Retry-After header says when to try again")
                        .handledBy(this::changePassword));
    }

    private Answer confirm(ApiCall apiCall) throws IOException, InterruptedException {
        if (apiCall.request().authMethod() != AuthMethod.COOKIE)
            throw apiCall.refuse(
                    409,
                    "password confirmation is only for browsers. API clients must send the user"
                            + " name and password with the request itself (HTTP Basic authentication)");
        ConfirmationRequest given = apiCall.body(ConfirmationRequest.class);
        String password =
                Optional.ofNullable(given.password()).orElseThrow(() -> apiCall.refuse(400, "password: is required"));
        UserId caller = apiCall.caller().person();
        String typed =
                Optional.ofNullable(given.user()).filter(it -> !it.isBlank()).orElse(caller.value());
        // A wrong password returns 403, because pages interpret 401 as being signed out.
        Principal authenticated;
        try {
            authenticated = reauthenticator.checkPassword(apiCall, typed, password);
        } catch (ApiRefusal refusal) {
            throw refusal.answer().status() == 401
                    ? apiCall.refuse(403, "wrong", Message.of("user.wrong-password", "incorrect user name or password"))
                    : refusal;
        }
        if (!authenticated.user().equals(caller))
            throw apiCall.refuse(403, "wrong", Message.of("user.signed-in-as", "you are signed in as {user}", caller));
        return ApiCall.json(
                200,
                confirmations
                        .issue(apiCall.request())
                        .orElseThrow(() -> apiCall.refuse(409, "you are signed out in this browser; sign in again")));
    }

    private Answer signOutElsewhere(ApiCall apiCall) throws IOException {
        UserId user = apiCall.caller().person();
        signOuts.signOutEverywhere(user, apiCall.head());
        audit.note(
                Entry.of(EventType.SIGN_OUT, user, Entry.OK).with("user", user).withRequest(apiCall.head()));
        return Answer.empty(204);
    }

    private Answer changePassword(ApiCall apiCall) throws IOException, InterruptedException {
        UserId user = apiCall.caller().person();
        String password = apiCall.body(PasswordRequest.class).password();
        PasswordHash.checkStrength(password, user).ifPresent(reason -> {
            throw apiCall.refuse(400, reason);
        });
        if (file.find(user).isPresent()) throw definedInFileError(apiCall);
        if (users.confirmsByRedirect(user))
            throw apiCall.refuse(409, "you sign in through an identity provider; change your password there");
        PasswordHash hash = PasswordHash.of(password);
        // The hash may have waited behind others, while an administrator reset the password or signed the user out.
        if (!apiCall.request().isStillAllowed())
            throw apiCall.refuse(403, "your permissions changed while the request was in progress");
        return switch (users.setPassword(user, hash)) {
            case Outcome.Done(var changed) -> {
                audit.note(Entry.of(EventType.PASSWORD_CHANGED, user, Entry.OK)
                        .with("user", changed.user())
                        .withRequest(apiCall.head()));
                Answer.Whole done = Answer.empty(204);
                // A sign-in through a proxy stays valid after a password change, so sign out the other browsers
                // explicitly.
                if (changed.subject().isPresent()) {
                    signOuts.signOutEverywhere(user, apiCall.head());
                    yield done;
                }
                yield apiCall.request().authMethod() != AuthMethod.COOKIE
                        ? done
                        : confirmations
                                .renewSignIn(apiCall.request(), user)
                                .map(cookie -> done.with(cookie.name(), cookie.value()))
                                .orElse(done);
            }
            case Outcome.Unknown() -> throw definedInFileError(apiCall);
            case Outcome.Refused(var reason) -> throw apiCall.refuse(409, reason);
        };
    }

    private static ApiRefusal definedInFileError(ApiCall apiCall) {
        return apiCall.refuse(
                409,
                Message.of(
                        "password.in-file",
                        "your password is set in the users file; ask an administrator to change it in that file"));
    }
}
