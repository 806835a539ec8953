package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.cluster.WrittenFiles;
import org.carrel.domain.session.SessionId;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;

class WrittenFileResourcesTest {
    private static final String LIST = ApiProtocol.APPS + "/faithful/written-files";
    private static final String ARCHIVE = LIST + "/n1/" + "a".repeat(SessionId.LENGTH);

    private final RestApiFixture fixture = new RestApiFixture();

    @Test
    void a_user_who_does_not_manage_the_app_gets_neither_names_nor_files() throws Exception {
        assertThat(RestApiFixture.body(asAdmin(LIST)).at("/items/0/url").asText())
                .isEqualTo(ARCHIVE);
        assertThat(RestApiFixture.body(fixture.send(TestRequest.get(LIST).as("ada")))
                        .path("items"))
                .isEmpty();
        assertThat(fixture.send(TestRequest.get(ARCHIVE).as("ada")).status()).isEqualTo(404);
    }

    @Test
    void only_managers_learn_which_original_files_have_changed() throws Exception {
        fixture.changedOriginals = List.of("data.csv");
        assertThat(RestApiFixture.body(asAdmin(LIST)).at("/changedOriginals/0").asText())
                .isEqualTo("data.csv");
        assertThat(RestApiFixture.body(fixture.send(TestRequest.get(LIST).as("ada")))
                        .path("changedOriginals"))
                .isEmpty();
    }

    @Test
    void only_administrators_get_the_files_of_a_removed_app() throws Exception {
        String archive = ARCHIVE.replace("faithful", "removed");
        assertThat(RestApiFixture.body(asAdmin(LIST.replace("faithful", "removed")))
                        .at("/items/0/url")
                        .asText())
                .isEqualTo(archive);
        assertThat(asAdmin(archive).status()).isEqualTo(200);
        assertThat(fixture.send(TestRequest.get(archive).as("ada")).status()).isEqualTo(404);
    }

    @Test
    void a_large_archive_is_served_in_chunks_and_is_never_truncated() throws Exception {
        fixture.writtenBytes = WrittenFiles.PIECE_BYTES + 7;
        assertThat(asAdmin(ARCHIVE).status()).isEqualTo(409);
        assertThat(asAdmin(ARCHIVE + "?piece=0").body()).hasSize(WrittenFiles.PIECE_BYTES);
        assertThat(asAdmin(ARCHIVE + "?piece=1").body()).hasSize(7);
    }

    private Answer.Whole asAdmin(String path) throws Exception {
        return fixture.send(TestRequest.get(path).as("root", "admin"));
    }
}
