package org.carrel.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.util.Locale;
import org.carrel.auth.Authenticator.Credentials;
import org.carrel.auth.Authenticator.Verdict;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

/// The tests that every authenticator must pass.
public abstract class AuthenticatorContract {
    protected static final UserId ADA = new UserId("ada");
    protected static final String PASSWORD = "correct horse: battery staple é";

    /// Returns an authenticator that has the user `name()`, with the password `PASSWORD` and the group `group()`.
    protected abstract Authenticator authenticator() throws IOException;

    protected String name() {
        return ADA.value();
    }

    protected String group() {
        return "stats";
    }

    @Test
    void the_correct_password_returns_the_user_and_their_groups() throws Exception {
        switch (authenticator().authenticate(new Credentials(name(), PASSWORD))) {
            case Verdict.Authenticated(var account) -> {
                assertThat(account.user()).isEqualTo(ADA);
                assertThat(account.groups()).containsExactly(group());
            }
            case Verdict.ExternallyAuthenticated(var claims) -> {
                assertThat(claims.username()).isEqualTo(name());
                assertThat(claims.groups().orElseThrow()).contains(group());
            }
            case Verdict other -> fail("not known: " + other);
        }
    }

    @Test
    void a_wrong_password_is_a_challenge() throws Exception {
        for (String wrong : new String[] {"", "x", PASSWORD + " ", PASSWORD.toUpperCase(Locale.ROOT)})
            assertThat(authenticator().authenticate(new Credentials(name(), wrong)))
                    .isInstanceOf(Verdict.Rejected.class);
    }

    @Test
    void an_unknown_user_is_left_to_other_authenticators() throws Exception {
        assertThat(authenticator().authenticate(new Credentials("nobody-here", PASSWORD)))
                .isInstanceOf(Verdict.UnknownUser.class);
    }

    @Test
    void to_string_never_contains_the_password() throws Exception {
        assertThat(new Credentials("ada", PASSWORD).toString()).doesNotContain("horse");
        assertThat(authenticator()
                        .authenticate(new Credentials(name(), "wrong horse"))
                        .toString())
                .doesNotContain("horse");
    }
}
