package org.carrel.feature.slurm;

import java.time.Duration;
import java.time.InstantSource;
import org.carrel.launch.engine.Engine;

/// Gives tests in other packages the real engine on a [FakeSlurm].
public final class SlurmEngineFixture {
    private SlurmEngineFixture() {}

    public static Engine open() {
        Duration interval = Duration.ofSeconds(1);
        return new SlurmEngine(
                new SlurmSettings("/carrel", "/tmp", interval, interval, Duration.ofDays(1)),
                new SlurmJobNames("0123456789ab", TestSlurmJob.ACCOUNTS),
                new FakeSlurm(),
                InstantSource.system());
    }
}
