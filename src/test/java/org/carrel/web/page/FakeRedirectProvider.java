package org.carrel.web.page;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.auth.RedirectProvider;
import org.carrel.auth.SignInAttempt;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;

/// An identity provider that returns the result that a test sets. By default, it signs in `ada` with the provider
/// session ID `there-1`.
final class FakeRedirectProvider implements RedirectProvider {
    static final String PAGE = "https://login.lab.example/authorize";

    Verdict verdict = authenticatedAs("ada");
    boolean down;

    static Verdict authenticatedAs(String user) {
        Claims claims = new Claims(new Subject(new ProviderId("uni"), "id-of-" + user), user, Optional.empty());
        return new Verdict.Authenticated(claims, Optional.of("there-1"), "hint", Optional.of("refresh"));
    }

    @Override
    public ProviderId id() {
        return new ProviderId("uni");
    }

    @Override
    public String title() {
        return "University account";
    }

    @Override
    public URI portal() {
        return URI.create("http://localhost:8080");
    }

    @Override
    public List<String> findProblems() {
        return List.of();
    }

    @Override
    public URI start(SignInAttempt attempt) throws IOException {
        if (down) throw new IOException("down");
        return URI.create(PAGE + "?state=" + attempt.state() + "&redirect_uri=" + attempt.callback()
                + (attempt.forceReauthentication() ? "&prompt=login" : ""));
    }

    @Override
    public Verdict finish(SignInAttempt attempt, Map<String, String> parameters) {
        return verdict;
    }

    @Override
    public Status find(Subject subject, Optional<String> refreshToken) {
        return new Status.Unreachable("not asked");
    }

    @Override
    public Optional<URI> signOut(String hint, URI back) {
        return Optional.of(URI.create("https://login.lab.example/out?hint=" + hint + "&back=" + back));
    }

    @Override
    public String verifyLogoutToken(String logoutToken) throws IOException {
        if (!logoutToken.startsWith("of ")) throw new IOException("not signed");
        return logoutToken.substring(3);
    }
}
