package org.carrel.gateway.restart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.carrel.auth.identity.Identities;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.base.http.RequestHead;
import org.carrel.base.json.Json;
import org.carrel.domain.route.Origin;
import org.carrel.domain.session.SessionId;
import org.carrel.gateway.restart.HandoverMessage.Ask;
import org.carrel.gateway.restart.HandoverMessage.Busy;
import org.carrel.gateway.restart.HandoverMessage.Holder;
import org.carrel.gateway.restart.HandoverMessage.Kept;
import org.carrel.gateway.restart.HandoverMessage.Me;
import org.carrel.gateway.restart.HandoverMessage.Place;
import org.carrel.gateway.restart.HandoverMessage.Ready;
import org.carrel.gateway.restart.HandoverMessage.Refused;
import org.carrel.gateway.restart.HandoverMessage.Relayed;
import org.carrel.gateway.restart.HandoverMessage.Talk;
import org.carrel.gateway.restart.HandoverMessage.Took;
import org.carrel.gateway.restart.HandoverMessage.Use;
import org.carrel.gateway.restart.HandoverMessage.Who;
import org.carrel.gateway.restart.HandoverMessage.Yours;
import org.carrel.gateway.websocket.FrameTracker;
import org.carrel.session.access.AccessRequest.Traffic;
import org.junit.jupiter.api.Test;

class HandoverMessageTest {
    private static final Holder ADA =
            new Holder("s1", "ada", List.of("staff"), List.of("use"), "WEBSOCKET", "COOKIE", "c-1");
    private static final FrameTracker.State STATE = new FrameTracker(true, false, 1).state();

    private static final List<HandoverMessage> ALL = List.of(
            new Who(),
            new Me(812, 0, "0.4", List.of("up", "--config", "a b"), "/srv", Map.of("CARREL_LOG", "json")),
            new Ask(HandoverMessage.PROTOCOL, 933, "0.5", true, true),
            new Place(812, 0, "0.4", true),
            new HandoverMessage.Working(),
            new Refused("no"),
            new Ready(),
            new Yours(3),
            new Took(),
            new Busy(List.of(new Use(ADA, 2))),
            new Relayed(ADA, null),
            new Relayed(ADA, new Talk("/ws?a=é", true, STATE, STATE, true)));

    @Test
    void every_message_survives_a_round_trip() throws IOException {
        for (HandoverMessage message : ALL)
            assertThat(HandoverMessage.parse(HandoverMessage.text(message))).isEqualTo(message);
        Kept kept = (Kept) HandoverMessage.parse(HandoverMessage.text(new Kept(new byte[] {0, -1, 10})));
        assertThat(kept.early()).containsExactly(0, -1, 10);
    }

    @Test
    void the_largest_message_fits_into_a_packet() {
        byte[] early = new byte[64 * 1024];
        new Random(1).nextBytes(early);
        assertThat(HandoverMessage.text(new Kept(early))).hasSizeLessThan(PacketSocket.MAX_PACKET_BYTES);
    }

    @Test
    void ignores_unknown_fields_from_a_newer_version() throws IOException {
        assertThat(HandoverMessage.parse("yours {\"busy\":1,\"mood\":{\"good\":[true]}}"))
                .isEqualTo(new Yours(1));
    }

    @Test
    void rejects_an_unknown_message_type() {
        for (String text :
                List.of("", " ", "who", "WHO {}", "who{}", "shutdown {}", "handed {}", "message {}", "\0 {}"))
            assertRefused(text);
    }

    @Test
    void rejects_a_message_truncated_at_any_point() {
        for (HandoverMessage message : all()) {
            String text = HandoverMessage.text(message);
            for (int end = 0; end < text.length(); end++) assertRefused(text.substring(0, end));
        }
    }

    /// A missing number is read as 0 and a missing boolean as false, so these defaults must be harmless. Any other
    /// missing field is rejected.
    @Test
    void rejects_a_field_that_is_missing_null_or_of_the_wrong_type() throws IOException {
        int tried = 0;
        for (HandoverMessage message : all()) {
            String text = HandoverMessage.text(message);
            String word = text.substring(0, text.indexOf(' '));
            JsonNode whole = Json.readTree(text.substring(word.length() + 1).getBytes(StandardCharsets.UTF_8));
            for (Map.Entry<String, JsonNode> field : whole.properties()) {
                if (field.getKey().equals("talk")) continue; // A raw relay does not have this field.
                for (String other : List.of("null", "[[1]]", "{\"a\":{}}")) {
                    if (other.equals("null")
                            && (field.getValue().isNumber() || field.getValue().isBoolean())) continue;
                    if (other.startsWith("{")
                            && field.getValue().isObject()
                            && field.getKey().equals("environment")) continue;
                    ObjectNode changed = whole.deepCopy();
                    changed.set(field.getKey(), Json.readTree(other.getBytes(StandardCharsets.UTF_8)));
                    assertRefused(word + " " + changed);
                    tried++;
                }
            }
        }
        assertThat(tried).isGreaterThan(30);
    }

    @Test
    void rejects_numbers_that_are_out_of_range() {
        assertRefused("yours {\"busy\":-1}");
        assertRefused("yours {\"busy\":99999999999}");
        assertRefused("yours {\"busy\":1" + "0".repeat(100) + "}");
        assertRefused("place {\"pid\":1e400,\"uid\":0,\"version\":\"1\"}");
        String holder = Json.text(ADA);
        assertRefused("busy {\"uses\":[{\"holder\":" + holder + ",\"connections\":0}]}");
        assertRefused("busy {\"uses\":[{\"holder\":" + holder + ",\"connections\":-2147483648}]}");
        assertRefused("busy {\"uses\":[null]}");
        assertRefused("busy {\"uses\":[{\"connections\":1}]}");
        assertRefused("busy {\"uses\":[{\"holder\":{\"session\":\"s1\"},\"connections\":1}]}");
        assertRefused("relayed {\"holder\":" + holder + ",\"talk\":{\"query\":\"\",\"up\":null,\"down\":null}}");
    }

    @Test
    void rejects_deep_nesting_and_duplicate_fields() {
        assertRefused("refused " + "[".repeat(50_000));
        assertRefused("yours {\"busy\":1,\"x\":" + "[".repeat(50) + "]".repeat(50) + "}");
        assertRefused("yours {\"busy\":1,\"busy\":2}");
    }

    @Test
    void a_randomly_corrupted_message_either_parses_or_throws_io_exception() {
        Random random = new Random(20261122);
        List<HandoverMessage> all = all();
        int understood = 0;
        for (int round = 0; round < 20_000; round++) {
            byte[] bytes =
                    HandoverMessage.text(all.get(random.nextInt(all.size()))).getBytes(StandardCharsets.UTF_8);
            for (int i = random.nextInt(4); i >= 0; i--) bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            try {
                HandoverMessage.parse(new String(bytes, StandardCharsets.UTF_8));
                understood++;
            } catch (IOException refused) {
                // Callers expect this exception.
            }
        }
        assertThat(understood).isBetween(100, 19_900);
    }

    @Test
    void a_holder_with_invalid_fields_cannot_become_an_access_request() {
        for (Holder wrong : List.of(
                new Holder("../s", "ada", List.of(), List.of(), "WEBSOCKET", "COOKIE", ""),
                new Holder("s", "ada", List.of(), List.of(), "PIGEON", "COOKIE", ""),
                new Holder("s", "a\nb", List.of(), List.of(), "WEBSOCKET", "COOKIE", "")))
            assertThatThrownBy(() -> {
                        wrong.sessionId();
                        wrong.principal();
                        wrong.kind();
                    })
                    .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void an_anonymous_holder_stays_anonymous_and_a_user_requires_a_credential() {
        Identities nothing = new Identities() {
            @Override
            public Identity identify(RequestHead head, Origin origin) {
                return new Identity.Nobody();
            }

            @Override
            public long version() {
                return 0;
            }
        };
        Holder nobody = Holder.of(new SessionId("adaadaadaadaadaa"), Identity.Known.ANYBODY, Traffic.WEBSOCKET);
        assertThat(nobody.known(nothing)).contains(Identity.Known.ANYBODY);
        assertThat(new Holder("s", "ada", List.of(), List.of("use"), "WEBSOCKET", "NONE", "").known(nothing))
                .isEmpty();
        assertThat(new Holder("s", "_anybody", List.of(), List.of("use"), "WEBSOCKET", "COOKIE", "").known(nothing))
                .isEmpty();
    }

    private static List<HandoverMessage> all() {
        List<HandoverMessage> all = new ArrayList<>(ALL);
        all.add(new Kept("GET / HTTP/1.1".getBytes(StandardCharsets.US_ASCII)));
        return all;
    }

    private static void assertRefused(String text) {
        assertThatThrownBy(() -> HandoverMessage.parse(text)).as(text).isInstanceOf(IOException.class);
    }
}
