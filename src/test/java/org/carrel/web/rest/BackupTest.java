package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.carrel.web.api.ApiWords;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request.Proof;
import org.carrel.base.audit.Audit;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;

/// Who gets a backup, which holds every secret of the cluster.
class BackupTest {
    private static final Principal ADMIN = new Principal(new UserId("root"), Set.of("admin"), Set.of(Scope.values()));

    private final ApiHouse house = new ApiHouse();

    @Test
    void only_the_machine_s_own_socket_gets_one() throws Exception {
        for (Proof proof : List.of(Proof.COOKIE, Proof.TOKEN, Proof.PASSWORD)) {
            assertThat(house.askMeant(TestRequest.post(ApiWords.BACKUPS)
                                    .by(ADMIN, proof)
                                    .json("{}"))
                            .status())
                    .as(proof.toString())
                    .isEqualTo(403);
            assertThat(house.ask(TestRequest.get(ApiWords.BACKUPS + "/b1/0").by(ADMIN, proof))
                            .status())
                    .as(proof.toString())
                    .isEqualTo(403);
        }
        assertThat(house.audited).isEmpty();

        Answer.Whole begun = house.askMeant(
                TestRequest.post(ApiWords.BACKUPS).by(ADMIN, Proof.LOCAL).json("{}"));
        assertThat(begun.status()).isEqualTo(201);
        assertThat(house.audited)
                .singleElement()
                .satisfies(entry -> assertThat(entry.what()).isEqualTo(Audit.What.BACKUP));
        Answer.Whole piece =
                house.ask(TestRequest.get(ApiWords.BACKUPS + "/b1/0").by(ADMIN, Proof.LOCAL));
        assertThat(ApiHouse.body(piece).path("missing").get(0).asText()).contains("n2");
        assertThat(house.ask(TestRequest.get(ApiWords.BACKUPS + "/b2/0").by(ADMIN, Proof.LOCAL))
                        .status())
                .isEqualTo(409);
    }
}
