package org.carrel.feature.pools.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.machine.Generation;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.feature.pools.service.Pools.Wanted;
import org.carrel.peer.rpc.PeerClusterFixture;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.FakePools;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemotePoolCallsTest {
    private static final UserId ADA = new UserId("ada");

    @TempDir
    private Path temp;

    @Test
    void remote_pool_calls_return_the_same_results_as_local_calls() throws Exception {
        FakePools local = new FakePools("lab", 1, 2, Optional.of(URI.create("http://10.0.0.7:8787/")));
        try (PeerClusterFixture lab = new PeerClusterFixture(temp)) {
            Pools remote = lab.remote(new FakeNode() {
                        @Override
                        public Pools pools() {
                            return local;
                        }
                    })
                    .api(Pools.class);

            Wanted given = remote.requestMachine("lab", ADA);
            assertThat(given).isInstanceOf(Wanted.Given.class).isEqualTo(local.requestMachine("lab", ADA));
            assertThat(remote.all()).isEqualTo(local.all());
            remote.requestMachine("lab", new UserId("ben"));
            remote.resize("lab", Optional.of(0), Optional.empty());
            assertThat(remote.requestMachine("lab", new UserId("cleo")))
                    .isEqualTo(new Wanted.Waiting(1, Message.plain("all machines are in use")));
            remote.drain("lab", true);
            remote.releaseMachine("lab", ADA);
            assertThat(remote.all()).isEqualTo(local.all());
            assertThat(remote.all().pools()).allMatch(Pools.Pool::draining);
            remote.used("lab", ADA);
            Await.until("it is told in its own time", () -> local.used.equals(List.of(ADA)));
            assertThat(catchThrowable(() -> remote.requestMachine("other", ADA)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("other");
            local.unreachable = true;
            assertThat(catchThrowable(remote::all)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void every_slot_state_survives_a_json_round_trip() throws Exception {
        SlotToken token = new SlotToken("lab", 1, new Generation(7, 1));
        Instant now = FakeAgent.NOW;
        List<SlotState> states = List.of(
                new SlotState.Empty(),
                new SlotState.Launching(token, Optional.of(ADA), now),
                new SlotState.Booting(token, Optional.empty(), now, false),
                new SlotState.Ready(token, now),
                new SlotState.Offered(token, ADA, now),
                new SlotState.Assigned(token, ADA, now, new IdleVerdict.Keep("never", Instant.MAX)),
                new SlotState.Assigned(token, ADA, now, new IdleVerdict.Stop(Message.plain("unused"))),
                new SlotState.Draining(token, Optional.of(ADA), "gone", Duration.ofMinutes(1), false, now),
                new SlotState.Terminating(token, "it ends", Instant.MIN),
                new SlotState.Stopped(token));
        Pools.Pool some =
                new FakePools("lab", 1, 2, Optional.empty()).all().pools().getFirst();
        List<Pools.Place> places = new ArrayList<>();
        for (SlotState state : states) places.add(new Pools.Place(1, state, Optional.empty()));
        PoolMessages.Response response = new PoolMessages.Response(
                List.of(new Pools.Pool(some.rules(), some.purpose(), 1, places, some.plan(), 5, false, true)),
                null,
                null,
                null);
        byte[] json = PoolMessages.JSON.writeValueAsBytes(response);
        assertThat(PoolMessages.JSON.readValue(json, PoolMessages.Response.class))
                .isEqualTo(response);
    }
}
