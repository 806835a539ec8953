package org.carrel.feature.pools.cli;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.carrel.base.child.ChildProgram;
import org.carrel.domain.machine.SlotToken;
import org.carrel.feature.pools.inside.OwnershipFile;
import org.carrel.feature.pools.inside.PoolMachineAgentServer;
import org.carrel.feature.pools.inside.ProcLoad;
import org.carrel.feature.pools.inside.SpotNotice;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Implements `carrel inside`, the agent that runs on each machine of a pool.
@Command(
        name = "inside",
        hidden = true,
        description = {
            "Run the Carrel agent on a pool machine. The agent reserves the"
                    + " machine for one user and reports the reservation to the pool manager.",
            "This is an internal command, run at boot by the machine's EC2 user data script."
        },
        footer = {
            "",
            "Example, in a pool's user data file:",
            "  /opt/carrel/carrel inside --token {token} --key {key} --web {web} --port {agent}"
        })
public final class InsideCommand implements Callable<Integer> {
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final Path UPTIME = Path.of("/proc/uptime");

    /// Limits the duration of a request, in seconds, and the number of open connections. The limits are low because
    /// requests are small and come from few clients. The JDK's HTTP server reads these properties once, on first
    /// use.
    private static final Map<String, String> HTTP_SERVER_LIMITS =
            Map.of("sun.net.httpserver.maxReqTime", "10", "jdk.httpserver.maxConnections", "64");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--token",
            required = true,
            paramLabel = "TOKEN",
            description = "Token that identifies this machine.")
    private String token = "";

    @Option(
            names = "--key",
            required = true,
            paramLabel = "KEY",
            description = "Public key used to verify requests from the pool manager.")
    private String key = "";

    @Option(
            names = "--web",
            paramLabel = "PORT",
            defaultValue = "8787",
            description = "Port of the machine's web server, used to check that the machine is ready (default: 8787).")
    private int webPort;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            defaultValue = "8786",
            description = "Port to listen on. In the security group, allow only"
                    + " gateways to reach this port (default: 8786).")
    private int port;

    @Option(
            names = "--spot",
            description = "Watch for EC2 spot interruption notices. A machine that has"
                    + " received such a notice is no longer assigned to users.")
    private boolean isSpot;

    @Option(
            names = "--state",
            paramLabel = "DIR",
            defaultValue = "/var/lib/carrel-inside",
            description = "Directory for state that must survive a restart (default: /var/lib/carrel-inside).")
    private Path state = Path.of("");

    @Override
    public Integer call() throws IOException, InterruptedException {
        SlotToken machine = SlotToken.parse(token)
                .orElseThrow(() -> new ParameterException(
                        spec.commandLine(),
                        "invalid --token \"" + token + "\"; use the value that the pool substitutes for `{token}`"));
        InstantSource time = InstantSource.system();
        PoolMachineAgentServer.Environment site = new PoolMachineAgentServer.Environment(
                machine,
                key,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), webPort),
                new ProcLoad(isSpot ? Optional.of(new SpotNotice(SpotNotice.EC2)) : Optional.empty()),
                time,
                InsideCommand::powerOff);
        String boot = Files.readString(BOOT_ID).strip();
        HTTP_SERVER_LIMITS.forEach(System::setProperty);
        try (PoolMachineAgentServer inside = PoolMachineAgentServer.open(
                site, new OwnershipFile(state), bootTime(time), boot, new InetSocketAddress(port))) {
            inside.awaitEnd();
            return 0;
        }
    }

    private static Instant bootTime(InstantSource time) throws IOException {
        String seconds = Files.readString(UPTIME).split(" ", 2)[0];
        return time.instant().minus(Duration.ofMillis((long) (Double.parseDouble(seconds) * 1000)));
    }

    private static void powerOff() {
        try {
            ChildProgram.of(List.of("systemctl", "poweroff"))
                    .output(Redirect.INHERIT)
                    .errors(Redirect.INHERIT)
                    .runAsIo(Duration.ofMinutes(1));
        } catch (IOException failure) {
            // A machine that fails to stop is terminated after a while.
            System.err.println("carrel: could not shut down this machine: " + failure.getMessage());
        }
    }
}
