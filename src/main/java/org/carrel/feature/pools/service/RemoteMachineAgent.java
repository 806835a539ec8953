package org.carrel.feature.pools.service;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.carrel.domain.idle.ActivitySignals;
import org.carrel.domain.machine.SlotToken;
import org.carrel.feature.pools.engine.MachineEngine.Found;
import org.carrel.feature.pools.model.MachineOrder;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.service.MachineAgentProtocol.OrderRequest;
import org.carrel.feature.pools.service.MachineAgentProtocol.OrderResponse;

/// Sends commands to the agent on a pool machine, at the address that the cloud provider reports.
///
/// Commands are signed but contain no secrets, so plain HTTP is enough. Each command names its target machine. If
/// another machine now has the address, that machine rejects the command.
record RemoteMachineAgent(OrderKey key, MachineActivity lastUses, InstantSource time) implements MachineAgent {

    @Override
    public PoolEvent send(Found machine, long epoch, MachineOrder machineOrder) {
        SlotToken token = machine.machine().token();
        if (machine.agent().isEmpty()) return new PoolEvent.TimedOut(token);
        Instant now = time.instant();
        Optional<Duration> input = lastUses.last(token).map(at -> Duration.between(at, now));
        try {
            Optional<OrderResponse> answer = post(
                    machine.agent().get(),
                    MachineAgentProtocol.bytes(OrderRequest.of(token, now, epoch, machineOrder, input)));
            if (answer.isEmpty()) return new PoolEvent.OrderRejected(token);
            OrderResponse response = answer.get();
            if (response.whose() == null) return new PoolEvent.Outranked(response.epoch());
            ActivitySignals use = response.use() == null
                    ? new ActivitySignals(Duration.ZERO, Duration.ZERO, 0, false, 0)
                    : response.use().signals();
            return new PoolEvent.Answered(token, response.decode(), use);
        } catch (IOException | IllegalArgumentException failed) {
            return new PoolEvent.TimedOut(token);
        }
    }

    /// @return the response, or empty if the agent rejected the command
    private Optional<OrderResponse> post(InetSocketAddress agent, byte[] machineOrder) throws IOException {
        HttpURLConnection connection = WebServerProbe.connect(agent, MachineAgentProtocol.PATH);
        try {
            connection.setRequestMethod("POST");
            connection.setDoOutput(true);
            connection.setFixedLengthStreamingMode(machineOrder.length);
            connection.setRequestProperty("Content-Type", "application/json");
            connection.setRequestProperty(MachineAgentProtocol.SIGNATURE, key.sign(machineOrder));
            connection.getOutputStream().write(machineOrder);
            int status = connection.getResponseCode();
            if (status == 403) return Optional.empty();
            if (status != 200 && status != 409)
                throw new IOException("the machine's agent returned HTTP status " + status);
            try (InputStream body = status == 200 ? connection.getInputStream() : connection.getErrorStream()) {
                return Optional.of(MachineAgentProtocol.read(
                        body.readNBytes(MachineAgentProtocol.MAX_BYTES), OrderResponse.class));
            }
        } finally {
            connection.disconnect();
        }
    }
}
