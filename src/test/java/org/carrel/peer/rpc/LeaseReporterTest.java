package org.carrel.peer.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.carrel.peer.rpc.NodeMessages.LeaseUse;
import org.junit.jupiter.api.Test;

class LeaseReporterTest {
    @Test
    void input_just_before_a_lease_closes_is_reported() {
        // The race is short, so it needs many attempts.
        for (int attempt = 0; attempt < 200; attempt++) {
            var lease =
                    new LeaseReporter.RemoteLease("lease", new NodeMessages.Admit("session", "ada", List.of(), "http"));
            Thread.startVirtualThread(() -> {
                lease.recordInput(1);
                lease.close();
            });
            LeaseUse use = lease.use();
            while (!use.input() && !use.closed()) use = lease.use();
            assertThat(use.input()).as("attempt " + attempt).isTrue();
        }
    }
}
