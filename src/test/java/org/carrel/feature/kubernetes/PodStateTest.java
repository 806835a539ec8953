package org.carrel.feature.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.carrel.domain.session.Termination.Cause;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the meaning of each state in [RecordedPods].
class PodStateTest {
    @ParameterizedTest
    @CsvSource({
        "image-missing, CANNOT_START",
        "image-name-invalid, CANNOT_START",
        "runs-as-root, CANNOT_START",
        "program-missing, CANNOT_START",
        "out-of-memory, MEMORY",
        "drained, EVICTION",
        "preempted, EVICTION",
        "disk-full, EVICTION",
        "deadline, TIME_LIMIT",
        "node-lost, NODE_LOST"
    })
    void an_end_has_its_true_cause(String recording, Cause cause) {
        assertThat(PodEnds.of(state(recording)))
                .get()
                .isInstanceOfSatisfying(
                        WorkloadStatus.Terminated.class,
                        end -> assertThat(end.termination().cause()).isEqualTo(cause));
    }

    @ParameterizedTest
    @CsvSource({
        "gated, assign a machine",
        "creating, is starting",
        "registry-unreachable, keeps trying",
        "no-memory, free memory",
        "no-cpu, free CPU",
        "no-gpu, free GPU",
        "claim-missing, storage volume",
        "home-elsewhere, can reach your files"
    })
    void a_waiting_pod_has_a_reason(String recording, String reason) {
        assertThat(PodEnds.of(state(recording))).isEmpty();
        assertThat(state(recording).isRunning()).isFalse();
        assertThat(PodWaitReasons.of(state(recording), List.of()).text()).contains(reason);
    }

    @Test
    void an_app_that_survived_the_loss_of_a_child_exits_normally() {
        assertThat(PodEnds.of(state("child-out-of-memory"))).contains(new WorkloadStatus.Exited(0));
    }

    @Test
    void an_unreachable_node_does_not_end_a_session_by_itself() {
        assertThat(PodEnds.of(state("node-unreachable"))).isEmpty();
        assertThat(state("node-unreachable").isRunning()).isTrue();
    }

    @Test
    void an_eviction_that_is_only_announced_is_not_an_end() {
        assertThat(PodEnds.of(PodState.of(RecordedPods.get("drained").without("metadata"), false)))
                .isEmpty();
    }

    @Test
    void a_failed_sidecar_ends_the_session() {
        ObjectNode pod = RecordedPods.get("running");
        pod.withObject("/status/containerStatuses/1")
                .putObject("state")
                .putObject("terminated")
                .put("exitCode", 2);
        assertThat(PodEnds.of(PodState.of(pod, false))).contains(new WorkloadStatus.Exited(2));
    }

    @Test
    void a_debug_container_that_cannot_start_does_not_end_the_session() {
        assertThat(PodEnds.of(withMissingImageIn("running", "ephemeralContainerStatuses")))
                .isEmpty();
    }

    @Test
    void an_init_container_that_cannot_start_ends_the_session() {
        assertThat(PodEnds.of(withMissingImageIn("creating", "initContainerStatuses")))
                .isPresent();
    }

    private static PodState withMissingImageIn(String recording, String list) {
        ObjectNode pod = RecordedPods.get(recording);
        pod.withArray("/status/" + list)
                .add(RecordedPods.get("image-missing")
                        .withObject("/status/containerStatuses/0")
                        .put("name", "added"));
        return PodState.of(pod, false);
    }

    private static PodState state(String recording) {
        return PodState.of(RecordedPods.get(recording), false);
    }
}
