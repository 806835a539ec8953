package org.carrel.feature.fronts.cli;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.carrel.base.file.CaFile;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.base.http.client.WebProxy;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.Exit;
import org.carrel.cli.Failure;
import org.carrel.cli.Formatting;
import org.carrel.cli.ServerOptions;
import org.carrel.feature.fronts.tunnel.RemoteFront;
import org.carrel.feature.fronts.tunnel.Tunnel;
import org.carrel.feature.fronts.tunnel.TunnelRefusedException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `carrel tunnel`
@Command(
        name = "tunnel",
        description = {
            "Forward a local port to an Rserve app on Carrel.",
            "The tunnel uses Carrel's normal HTTPS port and works through HTTP"
                    + " proxies. Clients connect to the local port as if Rserve were"
                    + " running on this computer. Press Ctrl-C to close the tunnel."
        },
        footer = {
            "",
            "Example:",
            "  carrel tunnel rserve --to https://r.lab.example",
            "Then, in R: RSclient::RS.connect(\"127.0.0.1\", 6311)"
        })
public final class TunnelCommand implements Callable<Integer> {
    private static final Duration SAID_AGAIN = Duration.ofMinutes(1);

    private final CommandEnvironment environment;
    private String said = "";
    private Instant saidAt = Instant.MIN;

    @Parameters(
            index = "0",
            paramLabel = "APP",
            description = "Name of the Rserve app. If you have access to only one Rserve"
                    + " app, you can enter \"rserve\" instead of its name.")
    String app = "";

    @Option(
            names = {"--to", "--url"},
            paramLabel = "URL",
            description = "URL of Carrel (default: CARREL_URL if set, otherwise http://localhost:8080).")
    Optional<String> to = Optional.empty();

    @Option(
            names = "--listen",
            paramLabel = "ADDRESS:PORT",
            description = "Local address to listen on (default: 127.0.0.1:6311). Port 0 selects a free port.")
    String listen = "127.0.0.1:6311";

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "File that contains the token. By default, the command looks for a"
                    + " token in CARREL_TOKEN_FILE, then CARREL_TOKEN, then"
                    + " ~/.config/carrel/token. The file is read again for each connection.")
    Optional<Path> tokenFile = Optional.empty();

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description = "PEM file with the CA certificates to trust (default: CARREL_CA if set, otherwise"
                    + " ~/.config/carrel/ca.pem). If Carrel's certificate is self-signed, specify that"
                    + " certificate.")
    Optional<Path> authorities = Optional.empty();

    @Option(
            names = "--proxy",
            paramLabel = "URL",
            description = "HTTP proxy to use, in the form `http://[user:password@]host:port`."
                    + " Use `none` to connect directly. By default, the environment"
                    + " variables `https_proxy` and `no_proxy` select the proxy.")
    Optional<String> proxy = Optional.empty();

    public TunnelCommand(CommandEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException, Failure {
        InetSocketAddress at = address(listen);
        RemoteFront far = far();
        try {
            far.check();
        } catch (TunnelRefusedException refused) {
            throw new Failure(Exit.of(refused.status()), refused.why());
        }
        try (Tunnel tunnel = new Tunnel(at, far, this::tell)) {
            if (!tunnel.address().getAddress().isLoopbackAddress())
                environment
                        .err()
                        .println("warning: anyone who can connect to " + shown(tunnel.address())
                                + " can run R code as you");
            environment
                    .out()
                    .println("Forwarding " + shown(tunnel.address()) + " to "
                            + far.gateway().text() + far.path()
                            + far.proxy().map(it -> " through the proxy " + it).orElse("") + ". Press Ctrl-C to stop.");
            tunnel.run();
        }
        return Exit.OK.code();
    }

    private RemoteFront far() throws IOException, Failure {
        if (!app.matches("[a-z0-9][a-z0-9_-]{0,39}"))
            throw new Failure(Exit.USAGE, "\"" + Formatting.clean(app) + "\" is not a valid app name.");
        ServerAddress address = ServerAddress.parse(
                to.or(() -> environment.variable("CARREL_URL")).orElse(ServerOptions.USUAL));
        if (!(address instanceof ServerAddress.Web gateway))
            throw new Failure(Exit.USAGE, "A tunnel requires an http:// or https:// address.");
        ServerOptions.warnIfReadable(gateway, environment);
        Optional<WebProxy> between = proxy.isEmpty()
                ? WebProxy.ofEnvironment(environment::variable, gateway)
                : proxy.filter(it -> !it.equals("none")).map(WebProxy::parse);
        return new RemoteFront(
                gateway,
                "/rserve/" + app,
                token(gateway),
                between,
                CaFile.trusting(ServerOptions.authorities(authorities, environment)));
    }

    private RemoteFront.Token token(ServerAddress.Web gateway) throws IOException, Failure {
        Optional<Path> file = ServerOptions.tokenFile(environment, tokenFile);
        if (file.isPresent()) {
            ServerOptions.read(file.get(), environment); // says when others may read it
            return () -> ServerOptions.read(file.get());
        }
        String fixed = environment
                .variable("CARREL_TOKEN")
                .orElseThrow(() -> new Failure(
                        Exit.NOT_SIGNED_IN,
                        "No token found. To get a token, run: carrel token --save --url " + gateway.text()));
        return fixed::strip;
    }

    /// Programs that try again would fill the screen.
    private synchronized void tell(String trouble) {
        Instant now = environment.clock().instant();
        if (trouble.equals(said) && now.isBefore(saidAt.plus(SAID_AGAIN))) return;
        said = trouble;
        saidAt = now;
        environment.err().println("Refused a client connection: " + Formatting.clean(trouble));
    }

    private static InetSocketAddress address(String text) throws IOException, Failure {
        int colon = text.lastIndexOf(':');
        String host = colon < 0
                ? "127.0.0.1"
                : text.substring(0, colon).replace("[", "").replace("]", "");
        String port = text.substring(colon + 1);
        if (!port.matches("[0-9]{1,5}") || Integer.parseInt(port) > 65_535 || host.isEmpty())
            throw new Failure(
                    Exit.USAGE,
                    "\"" + Formatting.clean(text)
                            + "\" is not a valid address for --listen. Use ADDRESS:PORT, such as 127.0.0.1:6311.");
        return new InetSocketAddress(InetAddress.getByName(host), Integer.parseInt(port));
    }

    private static String shown(InetSocketAddress address) {
        String host = address.getAddress().getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }
}
