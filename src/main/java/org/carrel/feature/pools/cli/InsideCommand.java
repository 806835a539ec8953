package org.carrel.feature.pools.cli;

import java.io.IOException;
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
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.feature.pools.inside.OwnershipFile;
import org.carrel.feature.pools.inside.OwnershipKeeper;
import org.carrel.feature.pools.inside.ProcLoad;
import org.carrel.feature.pools.inside.SpotNotice;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
        name = "inside",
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
    private static final Path BOOT = Path.of("/proc/sys/kernel/random/boot_id");
    private static final Path UPTIME = Path.of("/proc/uptime");

    /// Seconds for a whole request, and open connections: orders are small, and come from few. The JDK's web server
    /// reads this once, when it is first used.
    private static final Map<String, String> BOUNDS =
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
    private int web;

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
        OwnershipKeeper.Site site = new OwnershipKeeper.Site(
                machine,
                key,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), web),
                new ProcLoad(isSpot ? Optional.of(new SpotNotice(SpotNotice.EC2)) : Optional.empty()),
                time,
                InsideCommand::switchOff);
        String boot = Files.readString(BOOT).strip();
        BOUNDS.forEach(System::setProperty);
        try (OwnershipKeeper inside =
                OwnershipKeeper.open(site, new OwnershipFile(state), booted(time), boot, new InetSocketAddress(port))) {
            inside.awaitEnd();
            return 0;
        }
    }

    private static Instant booted(InstantSource time) throws IOException {
        String seconds = Files.readString(UPTIME).split(" ", 2)[0];
        return time.instant().minus(Duration.ofMillis((long) (Double.parseDouble(seconds) * 1000)));
    }

    private static void switchOff() {
        try {
            new ProcessBuilder(List.of("systemctl", "poweroff")).inheritIO().start();
        } catch (IOException cannot) {
            // it is ended after a while, since it doesn't rest
            System.err.println("carrel: could not shut down this machine: " + cannot.getMessage());
        }
    }
}
