package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.carrel.api.ApiProtocol;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionId;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;

class JobListResourcesTest {
    private final RestApiFixture fixture = new RestApiFixture();
    private final SessionId job = fixture.agent.startJob("ada");

    @Test
    void lists_each_of_the_callers_jobs_once() throws Exception {
        fixture.start("ada", "faithful");
        fixture.agent.startJob("ben");
        fixture.agent.end(job, new End.Exited(3, List.of()));
        assertThat(RestApiFixture.body(
                                fixture.send(TestRequest.get(ApiProtocol.JOBS).as("ada")))
                        .findValuesAsText("id"))
                .containsExactly(job.value());
    }

    @Test
    void two_jobs_of_one_request_name_each_other() throws Exception {
        fixture.agent.end(job, new End.Exited(0, List.of()));
        assertThat(duplicatesAt(ApiProtocol.JOBS)).isEmpty();

        // The fake gives all of a user's jobs the same key.
        SessionId second = fixture.agent.startJob("ada");
        assertThat(duplicatesAt(ApiProtocol.JOBS)).containsExactlyInAnyOrder(job.value(), second.value());
        assertThat(duplicatesAt(ApiProtocol.JOBS + "/" + job)).containsExactly(second.value());
    }

    @Test
    void only_the_owner_and_administrators_find_a_job() throws Exception {
        assertThat(List.of(status("ada"), status("ben"), status("root", "admin")))
                .containsExactly(200, 404, 200);
    }

    @Test
    void a_job_is_not_reported_as_missing_while_a_node_is_absent() throws Exception {
        fixture.agent.forget(job);
        assertThat(status("ada")).isEqualTo(404);
        fixture.agent.addAbsentMember(new NodeName("n2"));
        assertThat(status("ada")).isEqualTo(503);
    }

    private List<String> duplicatesAt(String path) throws Exception {
        return RestApiFixture.body(fixture.send(TestRequest.get(path).as("ada"))).findValues("duplicates").stream()
                .map(ids -> ids.get(0).asText())
                .toList();
    }

    private int status(String user, String... groups) throws Exception {
        return fixture.send(TestRequest.get(ApiProtocol.JOBS + "/" + job).as(user, groups))
                .status();
    }
}
