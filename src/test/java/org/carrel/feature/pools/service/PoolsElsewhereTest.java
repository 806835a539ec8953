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
import org.carrel.cluster.rpc.PeerLab;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.Generation;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.feature.pools.service.Pools.Wanted;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.FakePools;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PoolsElsewhereTest {
    private static final UserId ADA = new UserId("ada");

    @TempDir
    private Path temp;

    @Test
    void pools_answer_the_same_through_the_door_of_who_manages_them() throws Exception {
        FakePools own = new FakePools("lab", 1, 2, Optional.of(URI.create("http://10.0.0.7:8787/")));
        try (PeerLab lab = new PeerLab(temp)) {
            Pools far = lab.elsewhere(new FakeNode() {
                        @Override
                        public Pools pools() {
                            return own;
                        }
                    })
                    .api(Pools.class);

            Wanted given = far.want("lab", ADA);
            assertThat(given).isInstanceOf(Wanted.Given.class).isEqualTo(own.want("lab", ADA));
            assertThat(far.all()).isEqualTo(own.all());
            far.want("lab", new UserId("ben"));
            far.resize("lab", Optional.of(0), Optional.empty());
            assertThat(far.want("lab", new UserId("cleo"))).isEqualTo(new Wanted.Waiting(1, "all machines are in use"));
            far.drain("lab", true);
            far.giveBack("lab", ADA);
            assertThat(far.all()).isEqualTo(own.all());
            assertThat(far.all().pools()).allMatch(Pools.Pool::draining);
            far.used("lab", ADA);
            Await.until("it is told in its own time", () -> own.used.equals(List.of(ADA)));
            assertThat(catchThrowable(() -> far.want("other", ADA)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("other");
            own.silent = true;
            assertThat(catchThrowable(far::all)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void whatever_a_slot_is_in_arrives() throws Exception {
        SlotToken token = new SlotToken("lab", 1, new Generation(7, 1));
        Instant now = FakeAgent.NOW;
        List<SlotState> states = List.of(
                new SlotState.Empty(),
                new SlotState.Launching(token, Optional.of(ADA), now),
                new SlotState.Booting(token, Optional.empty(), now, false),
                new SlotState.Ready(token, now),
                new SlotState.Offered(token, ADA, now),
                new SlotState.Assigned(token, ADA, now, new IdleVerdict.Keep("never", Instant.MAX)),
                new SlotState.Assigned(token, ADA, now, new IdleVerdict.Stop("unused")),
                new SlotState.Draining(token, Optional.of(ADA), "gone", Duration.ofMinutes(1), false, now),
                new SlotState.Terminating(token, "it ends", Instant.MIN),
                new SlotState.Stopped(token));
        Pools.Pool some =
                new FakePools("lab", 1, 2, Optional.empty()).all().pools().getFirst();
        List<Pools.Place> places = new ArrayList<>();
        for (SlotState state : states) places.add(new Pools.Place(1, state, Optional.empty()));
        PoolWords.Told told = new PoolWords.Told(
                List.of(new Pools.Pool(some.rules(), some.purpose(), 1, places, some.plan(), 5, false, true)),
                null,
                null,
                null);
        byte[] words = PoolWords.JSON.writeValueAsBytes(told);
        assertThat(PoolWords.JSON.readValue(words, PoolWords.Told.class)).isEqualTo(told);
    }
}
