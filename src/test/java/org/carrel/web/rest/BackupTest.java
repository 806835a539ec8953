package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.feature.backup.web.BackupResources;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;

/// Tests access control for backups, which contain every secret of the cluster.
class BackupTest {
    private static final Principal ADMIN = new Principal(new UserId("root"), Set.of("admin"), Set.of(Scope.values()));

    private final RestApiFixture fixture = new RestApiFixture();

    @Test
    void backups_are_available_only_on_the_local_socket() throws Exception {
        for (AuthMethod authMethod : List.of(AuthMethod.COOKIE, AuthMethod.TOKEN, AuthMethod.PASSWORD)) {
            assertThat(fixture.sendWithCsrf(TestRequest.post(BackupResources.BACKUPS)
                                    .by(ADMIN, authMethod)
                                    .json("{}"))
                            .status())
                    .as(authMethod.toString())
                    .isEqualTo(403);
            assertThat(fixture.send(TestRequest.get(BackupResources.BACKUPS + "/b1/0")
                                    .by(ADMIN, authMethod))
                            .status())
                    .as(authMethod.toString())
                    .isEqualTo(403);
        }
        assertThat(fixture.audited).isEmpty();

        Answer.Whole started = fixture.sendWithCsrf(TestRequest.post(BackupResources.BACKUPS)
                .by(ADMIN, AuthMethod.LOCAL)
                .json("{}"));
        assertThat(started.status()).isEqualTo(201);
        assertThat(fixture.audited)
                .singleElement()
                .satisfies(entry -> assertThat(entry.what()).isEqualTo(Audit.EventType.BACKUP));
        Answer.Whole piece =
                fixture.send(TestRequest.get(BackupResources.BACKUPS + "/b1/0").by(ADMIN, AuthMethod.LOCAL));
        assertThat(RestApiFixture.body(piece).path("missing").get(0).asText()).contains("n2");
        assertThat(fixture.send(TestRequest.get(BackupResources.BACKUPS + "/b2/0")
                                .by(ADMIN, AuthMethod.LOCAL))
                        .status())
                .isEqualTo(409);
    }
}
