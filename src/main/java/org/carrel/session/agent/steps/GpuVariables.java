package org.carrel.session.agent.steps;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The environment variables that tell CUDA and NVIDIA's container runtime which GPUs a session may use. Sources: CUDA
/// C Programming Guide, "CUDA Environment Variables"; NVIDIA Container Toolkit, "Specialized Configurations".
/// @param nodeGpus the names of the GPUs that this node assigns, in the order of their PCI slots
record GpuVariables(List<String> nodeGpus) {
    void addTo(Map<String, String> environment, List<String> assigned, boolean isInContainer) {
        if (nodeGpus.isEmpty()) return;
        String variable = isInContainer ? "NVIDIA_VISIBLE_DEVICES" : "CUDA_VISIBLE_DEVICES";
        // Without the variable a session would see all GPUs. An app may set it to share a GPU on purpose.
        if (assigned.isEmpty()) environment.putIfAbsent(variable, isInContainer ? "void" : "");
        else if (isInContainer) environment.put(variable, String.join(",", assigned));
        else {
            // Use GPU indexes, because vLLM fails on UUIDs. Set the order explicitly, because CUDA numbers GPUs by
            // speed by default.
            environment.put(
                    variable,
                    assigned.stream()
                            .map(name -> Integer.toString(nodeGpus.indexOf(name)))
                            .collect(Collectors.joining(",")));
            environment.put("CUDA_DEVICE_ORDER", "PCI_BUS_ID");
        }
    }
}
