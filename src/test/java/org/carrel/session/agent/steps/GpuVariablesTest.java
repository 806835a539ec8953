package org.carrel.session.agent.steps;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GpuVariablesTest {
    private final GpuVariables two = new GpuVariables(List.of("GPU-a", "GPU-b"));
    private final Map<String, String> environment = new HashMap<>();

    @Test
    void a_session_without_a_gpu_sees_none() {
        two.addTo(environment, List.of(), false);
        two.addTo(environment, List.of(), true);
        assertThat(environment).isEqualTo(Map.of("CUDA_VISIBLE_DEVICES", "", "NVIDIA_VISIBLE_DEVICES", "void"));
    }

    @Test
    void a_process_gets_numbers_and_a_container_gets_uuids() {
        two.addTo(environment, List.of("GPU-b"), false);
        two.addTo(environment, List.of("GPU-b"), true);
        assertThat(environment)
                .containsEntry("CUDA_VISIBLE_DEVICES", "1")
                .containsEntry("NVIDIA_VISIBLE_DEVICES", "GPU-b");
    }

    @Test
    void gpus_can_still_be_shared_on_purpose() {
        new GpuVariables(List.of()).addTo(environment, List.of(), false);
        assertThat(environment).isEmpty();
        environment.put("CUDA_VISIBLE_DEVICES", "0");
        two.addTo(environment, List.of(), false);
        assertThat(environment).containsEntry("CUDA_VISIBLE_DEVICES", "0");
    }
}
