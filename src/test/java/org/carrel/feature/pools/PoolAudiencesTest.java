package org.carrel.feature.pools;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PoolAudiencesTest {
    private static final UserId ADA = new UserId("ada");
    private static final UserId BOB = new UserId("bob");

    @Test
    void a_pool_keeps_its_last_audience_when_its_app_leaves_even_after_a_restart(@TempDir Path directory)
            throws IOException {
        Path file = directory.resolve("audiences");
        PoolAudiences before = new PoolAudiences(file);
        before.remember(appOn("gpu", ADA, BOB));
        before.remember(appOn("gpu", ADA));
        before.remember(appOn("cpu", BOB));
        for (PoolAudiences audiences : List.of(before, new PoolAudiences(file))) {
            assertThat(admitted(audiences.of("gpu", appOn("cpu", BOB)))).containsExactly(ADA);
            assertThat(admitted(audiences.of("gpu", appOn("gpu", BOB)))).containsExactly(BOB);
            assertThat(admitted(audiences.of("arena", List.of()))).containsExactly(ADA, BOB);
        }
    }

    private static List<MachineApp> appOn(String pool, UserId... users) {
        return List.of(new MachineApp(new AppId("lab"), pool, "Lab", "", new Audience(Set.of(users), Set.of())));
    }

    private static Stream<UserId> admitted(List<Audience> audiences) {
        return Stream.of(ADA, BOB)
                .filter(user -> AccessPolicy.mayUseMachine(user, audiences, (_, _) -> new UserStatus.Active(Set.of())));
    }
}
