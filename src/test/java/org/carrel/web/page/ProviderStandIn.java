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

/// A provider that answers as a test says. `ada` signs in, by a session `there-1`.
final class ProviderStandIn implements RedirectProvider {
    static final String PAGE = "https://login.lab.example/authorize";

    Verdict verdict = vouched("ada");
    boolean down;

    static Verdict vouched(String user) {
        Claims claims = new Claims(new Subject(new ProviderId("uni"), "id-of-" + user), user, Optional.empty());
        return new Verdict.Vouched(claims, Optional.of("there-1"), "hint", Optional.of("refresh"));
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
    public List<String> faults() {
        return List.of();
    }

    @Override
    public URI begin(SignInAttempt attempt) throws IOException {
        if (down) throw new IOException("down");
        return URI.create(PAGE + "?state=" + attempt.state() + "&redirect_uri=" + attempt.callback()
                + (attempt.anew() ? "&prompt=login" : ""));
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
    public String endedSession(String logoutToken) throws IOException {
        if (!logoutToken.startsWith("of ")) throw new IOException("not signed");
        return logoutToken.substring(3);
    }
}
