package org.carrel.session.agent;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The environment variables that tell CUDA and NVIDIA's container runtime which GPUs a session may use. Sources: CUDA
/// C Programming Guide, "CUDA Environment Variables"; NVIDIA Container Toolkit, "Specialized Configurations".
/// @param ofNode the names of the GPUs that this node assigns, in the order of their PCI slots
record GpuVariables(List<String> ofNode) {
    void addTo(Map<String, String> environment, List<String> assigned, boolean isContained) {
        if (ofNode.isEmpty()) return;
        String variable = isContained ? "NVIDIA_VISIBLE_DEVICES" : "CUDA_VISIBLE_DEVICES";
        // Without the variable a session would see all GPUs. An app may set it to share a GPU on purpose.
        if (assigned.isEmpty()) environment.putIfAbsent(variable, isContained ? "void" : "");
        else if (isContained) environment.put(variable, String.join(",", assigned));
        else {
            // Numbers, because vLLM fails on UUIDs. CUDA's default numbering is by speed.
            environment.put(
                    variable,
                    assigned.stream()
                            .map(name -> Integer.toString(ofNode.indexOf(name)))
                            .collect(Collectors.joining(",")));
            environment.put("CUDA_DEVICE_ORDER", "PCI_BUS_ID");
        }
    }
}
