package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.carrel.api.ApiProtocol;
import org.carrel.base.audit.AuditLine;
import org.carrel.base.http.Answer;
import org.carrel.cluster.view.OtherNode;
import org.carrel.domain.node.Metadata;
import org.carrel.support.TestMembers;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AuditResourcesTest {
    private final RestApiFixture fixture = new RestApiFixture();

    /// Node n2 was cloned from the disk of n1, and n3 does not respond.
    @BeforeEach
    void write() {
        AuditLine copied = line("2026-11-30T23:59:59Z", "sign-in", "ada");
        fixture.auditLogs.put("n1", List.of(line("2026-12-01T00:00:00Z", "backup", "root"), copied));
        fixture.auditLogs.put("n2", List.of(line("2026-12-02T00:00:00Z", "sign-out", "ben"), copied));
        for (int number : List.of(2, 3))
            fixture.agent.putMember(TestMembers.node(number, OtherNode.State.UP, number, Metadata.NONE));
    }

    private static AuditLine line(String time, String what, String who) {
        return new AuditLine(new AuditLine.Mark(Instant.parse(time), -1), what, who, "ok", Map.of(), null);
    }

    private Answer.Whole ask(String query) throws Exception {
        return fixture.send(TestRequest.get(ApiProtocol.AUDIT + query).as("root", "admin"));
    }

    private List<String> actors(String query) throws Exception {
        return RestApiFixture.body(ask(query)).findValuesAsText("who");
    }

    @Test
    void only_administrators_can_read_the_audit_log() throws Exception {
        assertThat(fixture.send(TestRequest.get(ApiProtocol.AUDIT + "?user=ada").as("ada"))
                        .status())
                .isEqualTo(403);
    }

    @Test
    void merges_entries_newest_first_without_duplicates_and_lists_unreachable_nodes() throws Exception {
        JsonNode all = RestApiFixture.body(ask(""));
        assertThat(all.findValuesAsText("who")).containsExactly("ben", "root", "ada");
        assertThat(all.findValuesAsText("node")).containsExactly("n2", "n1", "n1");
        assertThat(all.get("silent")).extracting(JsonNode::asText).containsExactly("n3");
        assertThat(all.has("older")).isFalse();
    }

    @Test
    void a_response_includes_a_cursor_for_older_entries() throws Exception {
        JsonNode first = RestApiFixture.body(ask("?most=2"));
        assertThat(first.get("items")).hasSize(2);
        assertThat(actors("?before=" + first.get("older").asText())).containsExactly("ada");
    }

    @Test
    void filters_by_user_event_and_day() throws Exception {
        assertThat(actors("?user=ben")).containsExactly("ben");
        assertThat(actors("?what=sign-in,sign-out")).containsExactly("ben", "ada");
        assertThat(actors("?day=2026-12-01")).containsExactly("root");
        assertThat(actors("?day=2026-12-01&before=2027-01-01T00:00:00Z_0")).containsExactly("root");
    }

    @Test
    void a_range_includes_its_first_and_its_last_day() throws Exception {
        assertThat(actors("?from=2026-12-01")).containsExactly("ben", "root");
        assertThat(actors("?to=2026-12-01")).containsExactly("root", "ada");
        assertThat(actors("?from=2026-12-01&to=2026-12-01")).containsExactly("root");
        assertThat(ask("?from=2026-12-02&to=2026-12-01").status()).isEqualTo(400);
    }

    @Test
    void an_export_has_all_pages_and_names_a_missing_node_once() throws Exception {
        Instant noon = Instant.parse("2026-12-03T12:00:00Z");
        fixture.auditLogs.put(
                "n2",
                IntStream.range(0, 1200)
                        .mapToObj(i -> line(noon.minusSeconds(i).toString(), "sign-in", "ada"))
                        .toList());
        assertThat(export("?from=2026-12-03"))
                .hasSize(1202)
                .doesNotHaveDuplicates()
                .startsWith(
                        "\uFEFFtime,node,what,who,outcome,user,owner,app,from,more",
                        ",n3,entries-missing,,the node did not respond,,,,,",
                        "2026-12-03T12:00:00Z,n2,sign-in,ada,ok,,,,,{}");
    }

    @Test
    void an_export_keeps_the_text_of_users_from_becoming_a_formula_or_a_row() throws Exception {
        AuditLine.Mark mark = AuditLine.Mark.at(Instant.parse("2026-12-03T12:00:00Z"));
        fixture.auditLogs.put(
                "n2",
                List.of(new AuditLine(mark, "sign-in", "=1\n", "ok", Map.of("app", "lab", "path", "Ü;=2"), null)));
        assertThat(export("?day=2026-12-03").getLast())
                .isEqualTo("2026-12-03T12:00:00Z,n2,sign-in,'=1?,ok,,,lab,,\"{\"\"path\"\":\"\"Ü;'=2\"\"}\"");
    }

    private List<String> export(String query) throws Exception {
        Answer answer = fixture.api.answer(
                TestRequest.get(ApiProtocol.AUDIT + "/export" + query).as("root", "admin"));
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        ((Answer.Download) answer).content().writeTo(file);
        return file.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    void rejects_an_invalid_parameter_and_names_it() throws Exception {
        for (String wrong : List.of("what=signin", "before=yesterday", "before=2026_1", "most=501", "user=A!")) {
            Answer.Whole answer = ask("?" + wrong);
            assertThat(answer.status()).as(wrong).isEqualTo(400);
            assertThat(RestApiFixture.body(answer).get("detail").asText()).startsWith(wrong.split("=")[0] + ":");
        }
    }
}
