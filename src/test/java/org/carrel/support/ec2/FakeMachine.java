package org.carrel.support.ec2;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.domain.machine.SlotToken;
import org.carrel.feature.pools.inside.MachineLoad;
import org.carrel.feature.pools.inside.OwnershipFile;
import org.carrel.feature.pools.inside.PoolMachineAgentServer;

/// The software on a running fake instance: a real web server, and the agent if the user data starts one.
final class FakeMachine implements MachineLoad, AutoCloseable {
    private static final Pattern AGENT =
            Pattern.compile("ExecStart=\\S*carrel inside --token (\\S+) --key (\\S+) --web \\d+ --port \\d+");

    private final FakeInstance instance;
    private final HttpServer web;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Optional<PoolMachineAgentServer> agent;
    private volatile double cpu;

    FakeMachine(FakeInstance instance, FakeEc2 ec2, Instant on, String boot, Path disk) throws IOException {
        this.instance = instance;
        InetSocketAddress address = new InetSocketAddress(instance.address(), ec2.web);
        this.web = HttpServer.create(address, 64);
        web.setExecutor(threads);
        web.createContext("/", this::answer);
        web.start();
        Matcher agentOf = AGENT.matcher(instance.userData());
        this.agent = agentOf.find()
                ? Optional.of(PoolMachineAgentServer.open(
                        new PoolMachineAgentServer.Environment(
                                SlotToken.parse(agentOf.group(1)).orElseThrow(),
                                agentOf.group(2),
                                address,
                                this,
                                ec2.time,
                                instance::switchOff),
                        new OwnershipFile(disk),
                        on,
                        boot,
                        new InetSocketAddress(instance.address(), ec2.agent)))
                : Optional.empty();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            String page = instance.id() + " serves " + exchange.getRequestMethod() + " " + exchange.getRequestURI();
            byte[] body = page.getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
            exchange.sendResponseHeaders(200, exchange.getRequestMethod().equals("HEAD") ? -1 : body.length);
            if (!exchange.getRequestMethod().equals("HEAD"))
                exchange.getResponseBody().write(body);
        }
    }

    void setCpuPercent(double percent) {
        cpu = percent;
    }

    @Override
    public double cpuPercent() {
        return cpu;
    }

    @Override
    public int connections(int port) {
        return 0;
    }

    @Override
    public void close() {
        agent.ifPresent(PoolMachineAgentServer::close);
        web.stop(0);
        threads.shutdownNow();
        threads.close();
    }
}
