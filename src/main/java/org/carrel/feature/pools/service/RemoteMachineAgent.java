package org.carrel.feature.pools.service;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.carrel.domain.idle.UseSignals;
import org.carrel.feature.pools.model.MachineOrder;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.feature.pools.engine.MachineEngine.Found;
import org.carrel.feature.pools.service.OrderWords.Asked;
import org.carrel.feature.pools.service.OrderWords.Told;

/// Gives orders to the agents inside machines, at the address that the engine tells. Plain HTTP, signed by us: what is
/// said is no secret, and a machine that took over another's address refuses what isn't meant for it.
final class RemoteMachineAgent implements MachineAgent {
    private static final int PATIENCE_MILLIS = 5_000;

    private final OrderKey key;
    private final LastUses lastUses;
    private final InstantSource time;

    RemoteMachineAgent(OrderKey key, LastUses lastUses, InstantSource time) {
        this.key = key;
        this.lastUses = lastUses;
        this.time = time;
    }

    @Override
    public PoolEvent tell(Found machine, long epoch, MachineOrder machineOrder) {
        SlotToken token = machine.machine().token();
        if (machine.agent().isEmpty()) return new PoolEvent.Silent(token);
        Instant now = time.instant();
        Optional<Duration> input = lastUses.last(token).map(at -> Duration.between(at, now));
        try {
            Optional<Told> answer =
                    ask(machine.agent().get(), OrderWords.bytes(Asked.of(token, now, epoch, machineOrder, input)));
            if (answer.isEmpty()) return new PoolEvent.Unheeded(token);
            Told told = answer.get();
            if (told.whose() == null) return new PoolEvent.Outranked(told.epoch());
            UseSignals use = told.use() == null
                    ? new UseSignals(Duration.ZERO, Duration.ZERO, 0, false, 0)
                    : told.use().signals();
            return new PoolEvent.Answered(token, told.meant(), use);
        } catch (IOException | IllegalArgumentException silent) {
            return new PoolEvent.Silent(token);
        }
    }

    /// @return empty when it refuses the order
    private Optional<Told> ask(InetSocketAddress agent, byte[] machineOrder) throws IOException {
        HttpURLConnection asked = (HttpURLConnection) uri(agent).toURL().openConnection(Proxy.NO_PROXY);
        try {
            asked.setInstanceFollowRedirects(false);
            asked.setConnectTimeout(PATIENCE_MILLIS);
            asked.setReadTimeout(PATIENCE_MILLIS);
            asked.setRequestMethod("POST");
            asked.setDoOutput(true);
            asked.setFixedLengthStreamingMode(machineOrder.length);
            asked.setRequestProperty("Content-Type", "application/json");
            asked.setRequestProperty(OrderWords.SIGNATURE, key.sign(machineOrder));
            asked.getOutputStream().write(machineOrder);
            int status = asked.getResponseCode();
            if (status == 403) return Optional.empty();
            if (status != 200 && status != 409)
                throw new IOException("the machine's agent returned HTTP status " + status);
            try (InputStream body = status == 200 ? asked.getInputStream() : asked.getErrorStream()) {
                return Optional.of(OrderWords.read(body.readNBytes(OrderWords.BYTES_MOST), Told.class));
            }
        } finally {
            asked.disconnect();
        }
    }

    private static URI uri(InetSocketAddress agent) {
        String host = agent.getAddress().getHostAddress();
        String bracketed = host.indexOf(':') < 0 ? host : "[" + host + "]";
        return URI.create("http://" + bracketed + ":" + agent.getPort() + OrderWords.PATH);
    }
}
