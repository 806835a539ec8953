package org.carrel.feature.fronts.cli;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.base.file.CaFile;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.base.http.client.WebProxy;
import org.carrel.cli.CommandException;
import org.carrel.cli.ConsoleCommand;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.cli.ServerOptions;
import org.carrel.feature.fronts.tunnel.RemoteFront;
import org.carrel.feature.fronts.tunnel.Tunnel;
import org.carrel.feature.fronts.tunnel.TunnelRefusedException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel tunnel`, which forwards a local port to an Rserve app.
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
public final class TunnelCommand extends ConsoleCommand {
    private static final Duration REPEAT_INTERVAL = Duration.ofMinutes(1);

    private String lastReason = "";
    private Instant lastReportedAt = Instant.MIN;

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
    Optional<String> url = Optional.empty();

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
    Optional<Path> caFile = Optional.empty();

    @Option(
            names = "--proxy",
            paramLabel = "URL",
            description = "HTTP proxy to use, in the form `http://[user:password@]host:port`."
                    + " Use `none` to connect directly. By default, the environment"
                    + " variables `https_proxy` and `no_proxy` select the proxy.")
    Optional<String> proxy = Optional.empty();

    @Override
    public Integer call() throws IOException, CommandException {
        InetSocketAddress listenAddress = parseAddress(listen);
        RemoteFront remote = remoteFront();
        try {
            remote.check();
        } catch (TunnelRefusedException refused) {
            throw new CommandException(ExitCode.of(refused.status()), refused.reason());
        }
        try (Tunnel tunnel = new Tunnel(listenAddress, remote, this::reportRefusal)) {
            if (!tunnel.address().getAddress().isLoopbackAddress())
                printlnError("warning: anyone who can connect to " + formatAddress(tunnel.address())
                        + " can run R code as you");
            println("Forwarding " + formatAddress(tunnel.address()) + " to "
                    + remote.gateway().text() + remote.path()
                    + remote.proxy().map(it -> " through the proxy " + it).orElse("") + ". Press Ctrl-C to stop.");
            tunnel.run();
        }
        return ExitCode.OK.code();
    }

    private RemoteFront remoteFront() throws IOException, CommandException {
        if (!app.matches("[a-z0-9][a-z0-9_-]{0,39}"))
            throw new CommandException(ExitCode.USAGE, "\"" + Formatting.clean(app) + "\" is not a valid app name.");
        ServerAddress address = ServerAddress.parse(
                url.or(() -> environment().variable("CARREL_URL")).orElse(ServerOptions.DEFAULT_URL));
        if (!(address instanceof ServerAddress.Web gateway))
            throw new CommandException(ExitCode.USAGE, "A tunnel requires an http:// or https:// address.");
        ServerOptions.warnIfUnencrypted(gateway, environment());
        Optional<WebProxy> webProxy = proxy.isEmpty()
                ? WebProxy.ofEnvironment(environment()::variable, gateway)
                : proxy.filter(it -> !it.equals("none")).map(WebProxy::parse);
        return new RemoteFront(
                gateway,
                "/rserve/" + app,
                token(gateway),
                webProxy,
                CaFile.trusting(ServerOptions.caFile(caFile, environment())));
    }

    private RemoteFront.TokenSource token(ServerAddress.Web gateway) throws IOException, CommandException {
        Optional<Path> file = ServerOptions.tokenFile(environment(), tokenFile);
        if (file.isPresent()) {
            ServerOptions.readToken(file.get(), environment()); // This warns if other users can read the file.
            return () -> ServerOptions.readToken(file.get());
        }
        String fixed = environment()
                .variable("CARREL_TOKEN")
                .orElseThrow(() -> new CommandException(
                        ExitCode.NOT_SIGNED_IN,
                        "No token found. To get a token, run: carrel token --save --url " + gateway.text()));
        return fixed::strip;
    }

    /// Prints the reason why a connection was refused. Repeats are suppressed for `REPEAT_INTERVAL`, because
    /// clients that retry would fill the screen.
    private synchronized void reportRefusal(String reason) {
        Instant now = now();
        if (reason.equals(lastReason) && now.isBefore(lastReportedAt.plus(REPEAT_INTERVAL))) return;
        lastReason = reason;
        lastReportedAt = now;
        printlnError("Refused a client connection: " + Formatting.clean(reason));
    }

    private static InetSocketAddress parseAddress(String text) throws IOException, CommandException {
        int colon = text.lastIndexOf(':');
        String host = colon < 0
                ? "127.0.0.1"
                : text.substring(0, colon).replace("[", "").replace("]", "");
        String port = text.substring(colon + 1);
        if (!port.matches("[0-9]{1,5}") || Integer.parseInt(port) > 65_535 || host.isEmpty())
            throw new CommandException(
                    ExitCode.USAGE,
                    "\"" + Formatting.clean(text)
                            + "\" is not a valid address for --listen. Use ADDRESS:PORT, such as 127.0.0.1:6311.");
        return new InetSocketAddress(InetAddress.getByName(host), Integer.parseInt(port));
    }

    private static String formatAddress(InetSocketAddress address) {
        String host = address.getAddress().getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }
}
