package org.carrel.peer.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.cluster.view.SafeStartReport;
import org.carrel.cluster.view.Sample;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.StopEffect;
import org.carrel.domain.text.Message;
import org.carrel.peer.rpc.NodeMessages.SampleJson;
import org.junit.jupiter.api.Test;

class RemoteSamplesTest {
    private static final SessionId ID = new SessionId("aaaaaaaaaaaaaaaa");
    private static final SessionId FOREIGN = new SessionId("bbbbbbbbbbbbbbbb");
    private static final Instant NOON = Instant.parse("2026-11-21T12:00:00Z");

    private static Sample sample(double cpu, IdleVerdict verdict) {
        return new Sample(cpu, 7, List.of(1.0, cpu), List.of(6L, 7L), 2, NOON, verdict, Optional.of("~/thesis"));
    }

    private static Map<SessionId, Sample> transfer(Map<SessionId, Sample> sent, Map<SessionId, Sample> before) {
        return RemoteSamples.merge(RemoteSamples.toJson(sent), before, Set.of(ID));
    }

    @Test
    void only_the_latest_values_are_sent_and_the_receiver_builds_the_history() {
        for (IdleVerdict verdict : List.of(
                new IdleVerdict.Keep("it works", Instant.MAX),
                new IdleVerdict.Keep("it was used", NOON),
                new IdleVerdict.Warn("nobody uses it", NOON, true),
                new IdleVerdict.Stop(Message.plain("nobody used it")))) {
            Map<SessionId, Sample> first = transfer(Map.of(ID, sample(3, verdict)), Map.of());
            Sample second = transfer(Map.of(ID, sample(5, verdict)), first).get(ID);
            assertThat(second)
                    .isEqualTo(new Sample(
                            5, 7, List.of(3.0, 5.0), List.of(7L, 7L), 2, NOON, verdict, Optional.of("~/thesis")));
        }
    }

    @Test
    void other_nodes_learn_what_a_stop_would_do_to_the_workspace() {
        for (StopEffect effect : StopEffect.values()) {
            Sample sent = sample(1, new IdleVerdict.Stop(Message.plain("x"))).with(effect);
            assertThat(transfer(Map.of(ID, sent), Map.of()).get(ID).stopEffect())
                    .isEqualTo(effect);
        }
    }

    @Test
    void other_nodes_learn_of_a_safe_start() {
        var offer = new SafeStartReport(true, "~/.Rprofile");
        Sample sent = sample(1, new IdleVerdict.Stop(Message.plain("x"))).withSafeStart(Optional.of(offer));
        assertThat(transfer(Map.of(ID, sent), Map.of()).get(ID).safeStart()).contains(offer);
    }

    @Test
    void ignores_samples_of_sessions_that_the_sender_does_not_own() {
        Sample one = sample(1, new IdleVerdict.Stop(Message.plain("x")));
        assertThat(transfer(Map.of(FOREIGN, one), Map.of())).isEmpty();
    }

    @Test
    void keeps_samples_if_none_were_requested_and_drops_those_no_longer_reported() {
        Map<SessionId, Sample> before =
                transfer(Map.of(ID, sample(1, new IdleVerdict.Stop(Message.plain("x")))), Map.of());
        assertThat(RemoteSamples.merge(null, before, Set.of(ID))).isSameAs(before);
        assertThat(transfer(Map.of(), before)).isEmpty();
    }

    @Test
    void limits_the_history_and_rejects_invalid_samples() {
        Map<SessionId, Sample> known = Map.of();
        for (int i = 0; i < 100; i++)
            known = transfer(Map.of(ID, sample(i, new IdleVerdict.Stop(Message.plain("x")))), known);
        assertThat(known.get(ID).cpuHistory()).hasSize(60).endsWith(98.0, 99.0);
        SampleJson odd =
                new SampleJson(1, 1, 1, NOON, "perhaps", "x", null, "p".repeat(300), null, null, null, null, null);
        assertThatThrownBy(() -> RemoteSamples.merge(Map.of(ID.value(), odd), Map.of(), Set.of(ID)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> RemoteSamples.merge(Map.of("../etc", odd), Map.of(), Set.of(ID)))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
