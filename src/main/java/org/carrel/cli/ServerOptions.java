package org.carrel.cli;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiException;
import org.carrel.api.ApiProtocol;
import org.carrel.api.Me;
import org.carrel.base.file.CaFile;
import org.carrel.base.file.TextFile;
import org.carrel.base.http.client.ServerAddress;
import picocli.CommandLine.Option;

/// The options shared by all commands that connect to a server.
///
/// The token comes from `CARREL_TOKEN_FILE`, `CARREL_TOKEN` or ~/.config/carrel/token, in that order.
///
/// The address comes from `--url` or `CARREL_URL`, in that order. If neither is set and there is no token, the command
/// uses the socket of a local Carrel process that this user can access. The final fallback is http://localhost:8080.
public final class ServerOptions {
    public static final String DEFAULT_URL = "http://localhost:8080";
    private static final int MAX_TOKEN_FILE_BYTES = 4096;

    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "URL of Carrel, or `unix:/path/to/socket` (default: CARREL_URL if set, otherwise "
                    + DEFAULT_URL + ").")
    Optional<String> url = Optional.empty();

    @Option(names = "--json", description = "Print the output as JSON.")
    public boolean json;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description = "PEM file with the CA certificates to trust (default: CARREL_CA if set, otherwise"
                    + " ~/.config/carrel/ca.pem). These certificates are used instead of the system's CA"
                    + " certificates. If Carrel's certificate is self-signed, specify that certificate.")
    Optional<Path> caFile = Optional.empty();

    /// The file or environment variable that supplied the token sent to the server.
    private Optional<String> tokenSource = Optional.empty();

    /// The `--scope` argument to include when an error message suggests running `carrel token`.
    private String scopeArgument = "";

    /// An API token and its source.
    /// @param source the file or environment variable that contains the token, for use in messages
    private record Token(String text, String source) {}

    /// Inherits the options that were given before the subcommand's name.
    public void inherit(ServerOptions outer) {
        url = url.or(() -> outer.url);
        caFile = caFile.or(() -> outer.caFile);
        json |= outer.json;
    }

    public ApiClient client(CommandEnvironment environment) throws IOException {
        Optional<Token> token = token(environment);
        ServerAddress address = address(environment, token.isEmpty());
        if (token.isEmpty()) return configureTrust(ApiClient.anonymous(address), environment);
        tokenSource = token.map(Token::source);
        warnIfUnencrypted(address, environment);
        return configureTrust(ApiClient.withToken(address, token.get().text()), environment);
    }

    /// Returns a client for requests that a node accepts only on its local socket. No token can authorize these
    /// requests, so the client sends none.
    ///
    /// If the user specified a web address, this method does not fall back to the local socket. The user may have
    /// meant another cluster.
    /// @param command the name of the command, for the error message
    /// @throws CommandException if Carrel was reached at a web address instead of the local socket
    public ApiClient localClient(CommandEnvironment environment, String command) throws IOException, CommandException {
        ApiClient client = configureTrust(ApiClient.anonymous(address(environment, true)), environment);
        if (client.isLocal()) return client;
        try {
            client.get(ApiProtocol.ME, Me.class);
        } catch (ApiException running) {
            // Any response shows that Carrel is running. If it is not running, the connection error produces a
            // different message and exit code.
        }
        throw new CommandException(
                ExitCode.NOT_SIGNED_IN,
                "\"" + command + "\" works only through Carrel's local socket. Run the command on a node, as root or as"
                        + " the user that Carrel runs as"
                        + (explicitUrl(environment).isPresent()
                                ? ", without --url or CARREL_URL."
                                : ". If the settings file is not in the default location, set CARREL_CONFIG."));
    }

    /// Returns a client for publishing.
    ///
    /// CI pipelines can set `CONNECT_SERVER` and `CONNECT_API_KEY`, which are used only as a pair. If `--url` or
    /// `CARREL_URL` is set, both variables are ignored. The key may belong to a real Posit Connect server, so it
    /// must go only to the address in `CONNECT_SERVER`.
    public ApiClient publishingClient(CommandEnvironment environment) throws IOException {
        scopeArgument = " --scope use,publish";
        Optional<String> server = environment.variable("CONNECT_SERVER").map(it -> it.replaceAll("/__api__/?$", ""));
        Optional<String> key = environment.variable("CONNECT_API_KEY");
        if (explicitUrl(environment).isPresent() || server.isEmpty() || key.isEmpty()) return client(environment);
        url = server;
        tokenSource = Optional.of("CONNECT_API_KEY");
        ServerAddress address = address(environment);
        warnIfUnencrypted(address, environment);
        return configureTrust(ApiClient.withToken(address, key.get().strip()), environment);
    }

    /// Prompts for the user's password, and returns a client that sends the password with each request.
    public ApiClient passwordClient(ServerAddress address, String name, CommandEnvironment environment)
            throws IOException, CommandException {
        String password = environment
                .promptSecret()
                .apply("Password for " + name + ": ")
                .filter(text -> !text.isEmpty())
                .orElseThrow(() -> new CommandException(ExitCode.USAGE, "A password is required."));
        warnIfUnencrypted(address, environment);
        return configureTrust(ApiClient.withPassword(address, name, password.toCharArray()), environment);
    }

    public ApiClient configureTrust(ApiClient client, CommandEnvironment environment) throws IOException {
        Optional<Path> file = caFile(caFile, environment);
        boolean encrypted = client.address() instanceof ServerAddress.Web web && web.tls();
        return encrypted ? client.trusting(CaFile.trusting(file)) : client;
    }

    /// Returns the file of CA certificates to trust, if one is configured.
    /// @param given the file specified on the command line
    public static Optional<Path> caFile(Optional<Path> given, CommandEnvironment environment) {
        return given.or(() -> environment.variable("CARREL_CA").map(Path::of))
                .or(() -> Optional.of(tokenFile(environment).resolveSibling("ca.pem"))
                        .filter(Files::exists));
    }

    /// Returns whether the server shows this client the data of all users, rather than only the caller's own data.
    /// @throws CommandException if an administrator's token lacks the `admin` scope. The administrator could
    ///     otherwise mistake a partial list for the complete one
    public boolean canSeeAllUsers(ApiClient client, CommandEnvironment environment)
            throws IOException, CommandException {
        if (client.isLocal()) return true;
        Me me = client.get(ApiProtocol.ME, Me.class);
        if (!me.admin() && me.groups().contains("admin"))
            throw new CommandException(
                    ExitCode.NOT_SIGNED_IN,
                    "Showing data for all users requires a token with the scope"
                            + " \"admin\". Your token does not have this scope.\n"
                            + CommandErrorMessages.scopeHint(
                                    "admin", errorContext(environment).tokenCommand()));
        return me.admin();
    }

    /// Describes the request for use in error messages. This method does not fail even if the address is malformed.
    public CommandErrorMessages.RequestContext errorContext(CommandEnvironment environment) {
        String tokenCommand = "carrel token --save"
                + url.map(it -> " --url " + Formatting.clean(it)).orElse("") + scopeArgument;
        try {
            return new CommandErrorMessages.RequestContext(address(environment).text(), tokenSource, tokenCommand);
        } catch (IllegalArgumentException malformed) {
            return new CommandErrorMessages.RequestContext("the configured address", tokenSource, tokenCommand);
        }
    }

    /// Returns the configured or default address, for use in messages. This method does not look for a local
    /// socket.
    ServerAddress address(CommandEnvironment environment) {
        return address(environment, false);
    }

    private ServerAddress address(CommandEnvironment environment, boolean local) {
        Optional<String> given = explicitUrl(environment);
        if (given.isPresent() || !local) return ServerAddress.parse(given.orElse(DEFAULT_URL));
        for (Path socket : environment.localSockets().get())
            if (isListening(socket)) return new ServerAddress.Local(socket);
        return ServerAddress.parse(DEFAULT_URL);
    }

    private Optional<String> explicitUrl(CommandEnvironment environment) {
        return url.or(() -> environment.variable("CARREL_URL"));
    }

    /// Returns whether a process is listening on the socket. A killed process can leave a stale socket file behind.
    private static boolean isListening(Path socket) {
        if (!Files.isWritable(socket)) return false;
        try (SocketChannel _ = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return true;
        } catch (IOException notListening) {
            return false;
        }
    }

    static Path tokenFile(CommandEnvironment environment) {
        return environment
                .variable("XDG_CONFIG_HOME")
                .map(Path::of)
                .orElse(environment.home().resolve(".config"))
                .resolve("carrel/token");
    }

    public static void warnIfUnencrypted(ServerAddress address, CommandEnvironment environment) {
        if (address instanceof ServerAddress.Web web && !web.tls() && !web.isLoopback())
            environment
                    .err()
                    .println("warning: the connection to " + web.host()
                            + " is not encrypted, so your token or password could"
                            + " be intercepted. Use an https:// address.");
    }

    private static Optional<Token> token(CommandEnvironment environment) throws IOException {
        Optional<Path> file = tokenFile(environment, Optional.empty());
        return file.isPresent()
                ? Optional.of(
                        new Token(readToken(file.get(), environment), file.get().toString()))
                : environment.variable("CARREL_TOKEN").map(text -> new Token(text.strip(), "CARREL_TOKEN"));
    }

    /// Finds the file that contains the token.
    /// @param given the file specified on the command line
    /// @return empty if there is no token, or if the token is in an environment variable
    public static Optional<Path> tokenFile(CommandEnvironment environment, Optional<Path> given) {
        Optional<Path> named =
                given.or(() -> environment.variable("CARREL_TOKEN_FILE").map(Path::of));
        if (named.isPresent() || environment.variable("CARREL_TOKEN").isPresent()) return named;
        return Optional.of(tokenFile(environment)).filter(Files::exists);
    }

    public static String readToken(Path file, CommandEnvironment environment) throws IOException {
        String token = readToken(file);
        Set<PosixFilePermission> others = EnumSet.of(PosixFilePermission.GROUP_READ, PosixFilePermission.OTHERS_READ);
        others.retainAll(Files.getPosixFilePermissions(file));
        if (!others.isEmpty())
            environment
                    .err()
                    .println("warning: " + file + " is readable by other users. To fix this, run: chmod 600 " + file);
        return token;
    }

    public static String readToken(Path file) throws IOException {
        return TextFile.read(file, MAX_TOKEN_FILE_BYTES).strip();
    }
}
