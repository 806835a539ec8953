package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.carrel.web.api.ApiWords;
import org.carrel.domain.node.Metadata;
import org.carrel.base.http.Answer;
import org.carrel.base.audit.AuditLine;
import org.carrel.cluster.view.OtherNode;
import org.carrel.support.Members;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AuditResourcesTest {
    private final ApiHouse house = new ApiHouse();

    /// n2 was made from a copy of n1's disk; n3 doesn't tell.
    @BeforeEach
    void write() {
        AuditLine copied = line("2026-11-30T23:59:59Z", "sign-in", "ada");
        house.auditLogs.put("n1", List.of(line("2026-12-01T00:00:00Z", "backup", "root"), copied));
        house.auditLogs.put("n2", List.of(line("2026-12-02T00:00:00Z", "sign-out", "ben"), copied));
        for (int number : List.of(2, 3))
            house.agent.sees(Members.node(number, OtherNode.State.UP, number, Metadata.NONE));
    }

    private static AuditLine line(String time, String what, String who) {
        return new AuditLine(new AuditLine.Mark(Instant.parse(time), -1), what, who, "ok", Map.of());
    }

    private Answer.Whole ask(String query) throws Exception {
        return house.ask(TestRequest.get(ApiWords.AUDIT + query).as("root", "admin"));
    }

    private List<String> who(String query) throws Exception {
        return ApiHouse.body(ask(query)).findValuesAsText("who");
    }

    @Test
    void only_administrators_read_it() throws Exception {
        assertThat(house.ask(TestRequest.get(ApiWords.AUDIT + "?user=ada").as("ada"))
                        .status())
                .isEqualTo(403);
    }

    @Test
    void all_machines_entries_come_once_the_newest_first_and_who_doesnt_tell_is_named() throws Exception {
        JsonNode all = ApiHouse.body(ask(""));
        assertThat(all.findValuesAsText("who")).containsExactly("ben", "root", "ada");
        assertThat(all.findValuesAsText("node")).containsExactly("n2", "n1", "n1");
        assertThat(all.get("silent")).extracting(JsonNode::asText).containsExactly("n3");
        assertThat(all.has("older")).isFalse();
    }

    @Test
    void an_answer_says_how_to_ask_for_older_ones() throws Exception {
        JsonNode first = ApiHouse.body(ask("?most=2"));
        assertThat(first.get("items")).hasSize(2);
        assertThat(who("?before=" + first.get("older").asText())).containsExactly("ada");
    }

    @Test
    void user_event_and_day_narrow_it() throws Exception {
        assertThat(who("?user=ben")).containsExactly("ben");
        assertThat(who("?what=sign-in,sign-out")).containsExactly("ben", "ada");
        assertThat(who("?day=2026-12-01")).containsExactly("root");
        assertThat(who("?day=2026-12-01&before=2027-01-01T00:00:00Z_0")).containsExactly("root");
    }

    @Test
    void what_makes_no_sense_is_refused_by_name() throws Exception {
        for (String wrong : List.of("what=signin", "before=yesterday", "before=2026_1", "most=501", "user=A!")) {
            Answer.Whole answer = ask("?" + wrong);
            assertThat(answer.status()).as(wrong).isEqualTo(400);
            assertThat(ApiHouse.body(answer).get("detail").asText()).startsWith(wrong.split("=")[0] + ":");
        }
    }
}
