package org.carrel.feature.publishing.schedules;

import static org.carrel.peer.rpc.NodeCall.AGENTS;
import static org.carrel.peer.rpc.NodeCall.GATEWAYS;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.carrel.base.json.RequiredFields;
import org.carrel.feature.publishing.runs.RunExecutor;
import org.carrel.peer.rpc.NodeCall;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.peer.rpc.RemoteNode;

/// The calls with which a gateway uses the [RunExecutor] of another node.
public record RemoteRunExecutor(RemoteNode node) implements RunExecutor {
    /// The timeout can be short, because every call may be repeated.
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final NodeCall<Execution, StartResponse> START = new NodeCall<>(
            "/v1/published/start-run",
            GATEWAYS,
            AGENTS,
            Execution.class,
            StartResponse.class,
            (server, _, execution) ->
                    new StartResponse(server.api(RunExecutor.class).start(execution)));
    private static final NodeCall<ExecutionRequest, StatusResponse> STATUS = new NodeCall<>(
            "/v1/published/run-status",
            GATEWAYS,
            AGENTS,
            ExecutionRequest.class,
            StatusResponse.class,
            (server, _, request) ->
                    new StatusResponse(server.api(RunExecutor.class).status(request.job()), true));
    private static final NodeCall<ExecutionRequest, ExecutionRequest> CANCEL = new NodeCall<>(
            "/v1/published/cancel-run",
            GATEWAYS,
            AGENTS,
            ExecutionRequest.class,
            ExecutionRequest.class,
            (server, _, request) -> {
                server.api(RunExecutor.class).cancel(request.job());
                return request;
            });

    @RequiredFields
    record ExecutionRequest(String job) {
        ExecutionRequest {
            Execution.requireValidId(job);
        }
    }

    record StartResponse(Optional<String> refusal) {}

    /// @param supportsParameters is missing, and therefore false, in the response of version 0.10.0. COMPAT(0.10.0)
    record StatusResponse(Optional<Status> status, boolean supportsParameters) {}

    public static void addTo(NodeProtocol protocol) {
        protocol.add(START, STATUS, CANCEL);
        protocol.addClient(RunExecutor.class, "scheduled runs", RemoteRunExecutor::new);
    }

    @Override
    public Optional<String> start(Execution execution) throws IOException, InterruptedException {
        if (execution.hasParameters()
                && !node.call(STATUS, new ExecutionRequest(execution.id()), TIMEOUT)
                        .supportsParameters())
            return Optional.of("Carrel is too old for parameters; ask an administrator to upgrade that node");
        return node.call(START, execution, TIMEOUT).refusal();
    }

    @Override
    public Optional<Status> status(String executionId) throws IOException, InterruptedException {
        return node.call(STATUS, new ExecutionRequest(executionId), TIMEOUT).status();
    }

    @Override
    public void cancel(String executionId) throws IOException, InterruptedException {
        node.call(CANCEL, new ExecutionRequest(executionId), TIMEOUT);
    }
}
