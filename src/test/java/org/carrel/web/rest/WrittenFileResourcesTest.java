package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import org.carrel.web.api.ApiWords;
import org.carrel.domain.session.SessionId;
import org.carrel.base.http.Answer;
import org.carrel.session.WrittenFiles;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;

class WrittenFileResourcesTest {
    private static final String LIST = ApiWords.APPS + "/faithful/written-files";
    private static final String ARCHIVE = LIST + "/n1/" + "a".repeat(SessionId.LENGTH);

    private final ApiHouse house = new ApiHouse();

    @Test
    void a_user_who_does_not_manage_the_app_gets_neither_names_nor_files() throws Exception {
        assertThat(ApiHouse.body(asAdmin(LIST)).at("/items/0/url").asText()).isEqualTo(ARCHIVE);
        assertThat(ApiHouse.body(house.ask(TestRequest.get(LIST).as("ada"))).path("items"))
                .isEmpty();
        assertThat(house.ask(TestRequest.get(ARCHIVE).as("ada")).status()).isEqualTo(404);
    }

    @Test
    void only_administrators_get_the_files_of_a_removed_app() throws Exception {
        String archive = ARCHIVE.replace("faithful", "removed");
        assertThat(ApiHouse.body(asAdmin(LIST.replace("faithful", "removed")))
                        .at("/items/0/url")
                        .asText())
                .isEqualTo(archive);
        assertThat(asAdmin(archive).status()).isEqualTo(200);
        assertThat(house.ask(TestRequest.get(archive).as("ada")).status()).isEqualTo(404);
    }

    @Test
    void a_large_archive_comes_in_pieces_and_is_never_truncated_silently() throws Exception {
        house.writtenBytes = WrittenFiles.PIECE_BYTES + 7;
        assertThat(asAdmin(ARCHIVE).status()).isEqualTo(409);
        assertThat(asAdmin(ARCHIVE + "?piece=0").body()).hasSize(WrittenFiles.PIECE_BYTES);
        assertThat(asAdmin(ARCHIVE + "?piece=1").body()).hasSize(7);
    }

    private Answer.Whole asAdmin(String path) throws Exception {
        return house.ask(TestRequest.get(path).as("root", "admin"));
    }
}
