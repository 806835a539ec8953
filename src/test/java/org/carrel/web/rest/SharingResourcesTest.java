package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.session.SessionId;
import org.carrel.support.TestRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SharingResourcesTest {
    private final RestApiFixture fixture = new RestApiFixture();

    /// The fixture gives every session the proxy rules of an app without marked messages, such as an editor.
    @ParameterizedTest
    @CsvSource({"links, ada, people", "requests, root, admin"})
    void an_editor_cannot_be_joined_without_a_wildcard(String path, String user, String group) throws Exception {
        fixture.addresses = new Addresses(Set.of("localhost"), Optional.empty());
        SessionId id = RestApiFixture.id(fixture.start("ada", "faithful"));
        fixture.agent.ready(id);

        String url = ApiProtocol.SESSIONS + "/" + id + "/sharing/" + path;
        Answer.Whole answer =
                fixture.sendWithCsrf(TestRequest.post(url).as(user, group).json("{\"role\":\"work\"}"));
        assertThat(answer.status()).isEqualTo(409);
        assertThat(RestApiFixture.body(answer).get("detail").asText()).contains("sessions.domain");
    }
}
