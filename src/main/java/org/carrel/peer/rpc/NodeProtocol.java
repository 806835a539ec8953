package org.carrel.peer.rpc;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/// The registry of all calls between nodes: the core's [NodeCalls], and the calls that features add. The protocol is
/// `carrel-api/1`, in which each call is a POST with a JSON request and a JSON response.
///
/// The registry does not change after the peer port opens, so lookups need no lock.
public final class NodeProtocol {
    private final Map<String, NodeCall<?, ?>> calls = new LinkedHashMap<>();
    private final Map<Class<?>, Client> clients = new HashMap<>();

    private record Client(String description, Function<RemoteNode, ?> factory) {}

    public NodeProtocol() {
        NodeCalls.all().forEach(this::add);
        RemoteAllowedOptions.addTo(this);
        RemoteContent.addTo(this);
    }

    public void add(NodeCall<?, ?>... added) {
        for (NodeCall<?, ?> call : added)
            if (calls.putIfAbsent(call.path(), call) != null)
                throw new IllegalStateException("two node calls have the path " + call.path());
    }

    /// Makes a feature's interface on other nodes available through `Node.api`.
    /// @param description completes the error message "this node has no …"
    /// @param factory creates an implementation that makes the feature's calls
    public <T> void addClient(Class<T> api, String description, Function<RemoteNode, T> factory) {
        clients.put(api, new Client(description, factory));
    }

    public Optional<NodeCall<?, ?>> find(String path) {
        return Optional.ofNullable(calls.get(path));
    }

    public List<NodeCall<?, ?>> calls() {
        return List.copyOf(calls.values());
    }

    public String describe(Class<?> api) {
        return clientOf(api).description();
    }

    <T> T client(Class<T> api, RemoteNode node) {
        return api.cast(clientOf(api).factory().apply(node));
    }

    private Client clientOf(Class<?> api) {
        return Objects.requireNonNull(clients.get(api), api::getName);
    }
}
