package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Only a token with the scope `use` opens its owner's sessions and portal pages.
class TokenScopesTest {
    @TempDir
    Path directory;

    @Test
    void sessions_on_their_own_host_need_the_use_scope() throws IOException {
        try (PortalPagesFixture fixture = new PortalPagesFixture(directory)) {
            String host = fixture.readySession("admin").id() + ".localhost:8080";
            for (String path : List.of("/", "/.carrel/state"))
                assertNeedsUse(fixture, TestRequest.get(path).at("http", host));
        }
    }

    @Test
    void sessions_below_the_portal_and_portal_pages_need_the_use_scope() throws IOException {
        try (PortalPagesFixture fixture = new PortalPagesFixture(directory, Optional.empty())) {
            Session session = fixture.readySession("admin");
            for (String path : List.of("/s/" + session.id() + "/", "/", "/account", "/history", "/admin"))
                assertNeedsUse(fixture, TestRequest.get(path));
        }
    }

    private static void assertNeedsUse(PortalPagesFixture fixture, TestRequest request) throws IOException {
        for (Scope scope : EnumSet.complementOf(EnumSet.of(Scope.USE)))
            assertThat(status(fixture, request, EnumSet.of(scope, Scope.PUBLISH)))
                    .as("%s with %s", request.path(), scope)
                    .isIn(401, 403);
        assertThat(status(fixture, request, Set.of(Scope.USE, Scope.ADMIN)))
                .as(request.path())
                .isEqualTo(200);
    }

    private static int status(PortalPagesFixture fixture, TestRequest request, Set<Scope> scopes) throws IOException {
        String token = fixture.auth
                .tokens()
                .create(new UserId("admin"), scopes, Duration.ofDays(1))
                .token();
        return fixture.send(request.with("Authorization", "Bearer " + token)).status();
    }
}
