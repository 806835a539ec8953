package org.carrel.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.placement.AppReadiness;
import org.carrel.domain.text.Message;
import org.junit.jupiter.api.Test;

class LocalAppReadinessTest {
    private static final App APP = app("a");

    private volatile Instant now = Instant.EPOCH;
    private volatile boolean isInstalled;
    private final LocalAppReadiness readiness = new LocalAppReadiness(_ -> !isInstalled, () -> now);

    @Test
    void a_failing_check_does_not_interrupt_the_status_report() {
        LocalAppReadiness failing = new LocalAppReadiness(
                _ -> {
                    throw new IllegalArgumentException("unexpected source code");
                },
                () -> now);
        assertThat(failing.refresh(List.of(new AppCatalog.Entry(APP, Optional.empty()))))
                .isEmpty();
    }

    @Test
    void slow_checks_are_spread_over_several_status_reports() {
        LocalAppReadiness slow = new LocalAppReadiness(
                _ -> {
                    now = Instant.EPOCH.plusMillis(1500);
                    return true;
                },
                () -> now);
        List<AppCatalog.Entry> entries =
                List.of(new AppCatalog.Entry(APP, Optional.empty()), new AppCatalog.Entry(app("b"), Optional.empty()));
        assertThat(slow.refresh(entries)).hasSize(1);
        assertThat(slow.refresh(entries)).hasSize(2);
    }

    @Test
    void a_later_installation_is_noticed_when_the_cached_result_expires() {
        List<AppCatalog.Entry> entries = List.of(new AppCatalog.Entry(APP, Optional.empty()));
        assertThat(readiness.refresh(entries)).containsExactly(APP.id());
        isInstalled = true;
        assertThat(readiness.refresh(entries)).containsExactly(APP.id());
        now = now.plus(LocalAppReadiness.CACHE_TTL);
        assertThat(readiness.refresh(entries)).isEmpty();
        assertThat(readiness.unready()).isEmpty();
    }

    @Test
    void a_known_problem_outweighs_a_guess() {
        assertThat(readiness.refresh(List.of(new AppCatalog.Entry(APP, Optional.of(Message.plain("no R"))))))
                .isEmpty();
        assertThat(readiness.unready()).containsEntry(APP.id(), AppReadiness.CANNOT_START);
    }

    private static App app(String id) {
        return new App(
                new AppId(id),
                new KindId("shiny"),
                "A",
                "",
                Optional.of("/srv/a"),
                List.of(),
                Map.of(),
                new Resources(50, 1 << 30),
                Audience.EVERYBODY,
                IdlePolicy.DEFAULT,
                App.DEFAULT_START_TIMEOUT);
    }
}
