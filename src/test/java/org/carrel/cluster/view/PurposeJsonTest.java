package org.carrel.cluster.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.PreloadedSessionKeys;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

class PurposeJsonTest {
    private static final AppId APP = new AppId("desk");
    private static final SessionKey ADA = new SessionKey(new UserId("ada"), APP, SessionKey.DEFAULT_NAME);
    private static final Map<Purpose, SessionKey> EXAMPLES = Map.ofEntries(
            Map.entry(Purpose.INTERACTIVE, ADA),
            Map.entry(new Purpose.Early(Instant.EPOCH), ADA),
            Map.entry(new Job(List.of("make"), "thesis", Job.DEFAULT_TIME_LIMIT), ADA),
            Map.entry(new Purpose.Warm(), PreloadedSessionKeys.of(Role.WARM, APP, "ab", 1)),
            Map.entry(new Purpose.Shared(), PreloadedSessionKeys.of(Role.SHARED, APP, "ab", 1)),
            Map.entry(new Purpose.ForkParent(), PreloadedSessionKeys.of(Role.ITSELF, APP, "ab", 1)),
            Map.entry(new Purpose.Replica(), ServiceKeys.of(APP, new NodeName("n1"))),
            Map.entry(new Purpose.ApiProcess(), ServiceKeys.ofApiProcess(APP, "ab", 1)));

    @Test
    void every_purpose_is_read_as_it_was_written() {
        assertThat(EXAMPLES.keySet())
                .<Class<?>>map(Object::getClass)
                .containsExactlyInAnyOrder(Purpose.class.getPermittedSubclasses());
        EXAMPLES.forEach((purpose, key) ->
                assertThat(PurposeJson.of(purpose).toPurpose(key)).isEqualTo(purpose));
    }
}
