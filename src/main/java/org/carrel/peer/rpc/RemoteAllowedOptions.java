package org.carrel.peer.rpc;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.AllowedOptions;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.OptionSet;
import org.carrel.domain.user.UserId;

/// Asks another node which options its engine allows a user.
record RemoteAllowedOptions(RemoteNode node) implements AllowedOptions {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final NodeCall<OptionsRequest, OptionsResponse> CALL = new NodeCall<>(
            "/v1/allowed-options",
            NodeCall.GATEWAYS,
            NodeCall.AGENTS,
            OptionsRequest.class,
            OptionsResponse.class,
            (server, _, request) -> new OptionsResponse(server.api(AllowedOptions.class)
                    .narrow(new UserId(request.user()), new AppId(request.app()), new OptionSet(request.options()))
                    .byChoice()));

    @RequiredFields
    record OptionsRequest(String user, String app, Map<String, List<String>> options) {}

    @RequiredFields
    record OptionsResponse(Map<String, List<String>> options) {}

    static void addTo(NodeProtocol protocol) {
        protocol.add(CALL);
        protocol.addClient(AllowedOptions.class, "engine", RemoteAllowedOptions::new);
    }

    @Override
    public OptionSet narrow(UserId user, AppId app, OptionSet candidates) throws IOException, InterruptedException {
        return node.callAndDecode(
                CALL,
                new OptionsRequest(user.value(), app.value(), candidates.byChoice()),
                TIMEOUT,
                response -> new OptionSet(response.options()));
    }
}
