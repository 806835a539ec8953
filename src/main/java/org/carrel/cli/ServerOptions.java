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
import org.carrel.web.api.ApiClient;
import org.carrel.web.api.ApiException;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.Me;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.base.file.TextFile;
import org.carrel.base.file.CaFile;
import picocli.CommandLine.Option;

/// Options of every command that speaks to a server, and how it is found:
///
/// - token: `CARREL_TOKEN_FILE`, else `CARREL_TOKEN`, else ~/.config/carrel/token
/// - address: `--url`, else `CARREL_URL`, else, without a token, the socket of a Carrel on this machine that this user
///   may use, else http://localhost:8080
public final class ServerOptions {
    public static final String USUAL = "http://localhost:8080";
    private static final int MAX_TOKEN_FILE = 4096;

    @Option(
            names = "--url",
            paramLabel = "URL",
            description =
                    "URL of Carrel, or `unix:/path/to/socket` (default: CARREL_URL if set, otherwise " + USUAL + ").")
    Optional<String> url = Optional.empty();

    @Option(names = "--json", description = "Print the output as JSON.")
    public boolean json;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description = "PEM file with the CA certificates to trust (default: CARREL_CA if set, otherwise"
                    + " ~/.config/carrel/ca.pem). These certificates are used instead of the system's CA"
                    + " certificates. If Carrel's certificate is self-signed, specify that certificate.")
    Optional<Path> authorities = Optional.empty();

    /// where the token stands that was sent
    private Optional<String> sent = Optional.empty();

    /// what a new token needs, as words of `carrel token`
    private String scopes = "";

    /// @param from where it stands, for messages
    private record Token(String text, String from) {}

    /// Takes what was given before the name of a subcommand.
    public void inherit(ServerOptions outer) {
        url = url.or(() -> outer.url);
        authorities = authorities.or(() -> outer.authorities);
        json |= outer.json;
    }

    public ApiClient client(CommandEnvironment environment) throws IOException {
        Optional<Token> token = token(environment);
        ServerAddress address = address(environment, token.isEmpty());
        if (token.isEmpty()) return trusting(ApiClient.anonymous(address), environment);
        sent = token.map(Token::from);
        warnIfReadable(address, environment);
        return trusting(ApiClient.withToken(address, token.get().text()), environment);
    }

    /// For requests that a node accepts only on its local socket. No token is sent, since none would help.
    /// @param command for the error message
    /// @throws Failure if only a web address responds. If the user named that address, the local socket is not used
    ///     in its place, because the address may belong to another cluster
    public ApiClient localClient(CommandEnvironment environment, String command) throws IOException, Failure {
        ApiClient client = trusting(ApiClient.anonymous(address(environment, true)), environment);
        if (client.isLocal()) return client;
        try {
            client.get(ApiWords.ME, Me.class);
        } catch (ApiException running) {
            // any response will do: a Carrel that is not running has another message and exit code
        }
        throw new Failure(
                Exit.NOT_SIGNED_IN,
                "\"" + command + "\" works only through Carrel's local socket. Run the command on a node, as root or as"
                        + " the user that Carrel runs as"
                        + (named(environment).isPresent()
                                ? ", without --url or CARREL_URL."
                                : ". If the settings file is not in the default location, set CARREL_CONFIG."));
    }

    /// Pipelines name server and key by `CONNECT_SERVER` and `CONNECT_API_KEY`. These count only as a pair, and where
    /// no other server is named: they may be a real Posit Connect's, and a key goes to its own server alone.
    public ApiClient publishingClient(CommandEnvironment environment) throws IOException {
        scopes = " --scope use,publish";
        Optional<String> server = environment.variable("CONNECT_SERVER").map(it -> it.replaceAll("/__api__/?$", ""));
        Optional<String> key = environment.variable("CONNECT_API_KEY");
        if (named(environment).isPresent() || server.isEmpty() || key.isEmpty()) return client(environment);
        url = server;
        sent = Optional.of("CONNECT_API_KEY");
        ServerAddress address = address(environment);
        warnIfReadable(address, environment);
        return trusting(ApiClient.withToken(address, key.get().strip()), environment);
    }

    public ApiClient trusting(ApiClient client, CommandEnvironment environment) throws IOException {
        Optional<Path> file = authorities(authorities, environment);
        boolean encrypted = client.address() instanceof ServerAddress.Web web && web.tls();
        return encrypted ? client.trusting(CaFile.trusting(file)) : client;
    }

    /// @param given on the command line
    public static Optional<Path> authorities(Optional<Path> given, CommandEnvironment environment) {
        return given.or(() -> environment.variable("CARREL_CA").map(Path::of))
                .or(() -> Optional.of(tokenFile(environment).resolveSibling("ca.pem"))
                        .filter(Files::exists));
    }

    /// Whether this token is shown everybody's. To one that isn't the server answers with the asker's own.
    /// @throws Failure when an administrator asks with a lesser token: they would take their own for all there is
    public boolean seesAll(ApiClient client, CommandEnvironment environment) throws IOException, Failure {
        if (client.isLocal()) return true;
        Me me = client.get(ApiWords.ME, Me.class);
        if (!me.admin() && me.groups().contains("admin"))
            throw new Failure(
                    Exit.NOT_SIGNED_IN,
                    "Showing data for all users requires a token with the scope"
                            + " \"admin\". Your token does not have this scope.\n"
                            + ErrorSentences.withRight(
                                    "admin", asked(environment).get()));
        return me.admin();
    }

    /// For messages, so it doesn't fail where the address itself is what is wrong.
    public ErrorSentences.Asked asked(CommandEnvironment environment) {
        String get = "carrel token --save"
                + url.map(it -> " --url " + Formatting.clean(it)).orElse("") + scopes;
        try {
            return new ErrorSentences.Asked(address(environment).text(), sent, get);
        } catch (IllegalArgumentException malformed) {
            return new ErrorSentences.Asked("the configured address", sent, get);
        }
    }

    /// for messages
    ServerAddress address(CommandEnvironment environment) {
        return address(environment, false);
    }

    private ServerAddress address(CommandEnvironment environment, boolean local) {
        Optional<String> given = named(environment);
        if (given.isPresent() || !local) return ServerAddress.parse(given.orElse(USUAL));
        for (Path socket : environment.locals().get()) if (answers(socket)) return new ServerAddress.Local(socket);
        return ServerAddress.parse(USUAL);
    }

    private Optional<String> named(CommandEnvironment environment) {
        return url.or(() -> environment.variable("CARREL_URL"));
    }

    /// One may have stayed of a program that was killed.
    private static boolean answers(Path socket) {
        if (!Files.isWritable(socket)) return false;
        try (SocketChannel _ = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return true;
        } catch (IOException nobody) {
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

    public static void warnIfReadable(ServerAddress address, CommandEnvironment environment) {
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
                        new Token(read(file.get(), environment), file.get().toString()))
                : environment.variable("CARREL_TOKEN").map(text -> new Token(text.strip(), "CARREL_TOKEN"));
    }

    /// @param given on the command line
    /// @return where the token stands; empty when there is none, or in a variable
    public static Optional<Path> tokenFile(CommandEnvironment environment, Optional<Path> given) {
        Optional<Path> named =
                given.or(() -> environment.variable("CARREL_TOKEN_FILE").map(Path::of));
        if (named.isPresent() || environment.variable("CARREL_TOKEN").isPresent()) return named;
        return Optional.of(tokenFile(environment)).filter(Files::exists);
    }

    public static String read(Path file, CommandEnvironment environment) throws IOException {
        String token = read(file);
        Set<PosixFilePermission> others = EnumSet.of(PosixFilePermission.GROUP_READ, PosixFilePermission.OTHERS_READ);
        others.retainAll(Files.getPosixFilePermissions(file));
        if (!others.isEmpty())
            environment
                    .err()
                    .println("warning: " + file + " is readable by other users. To fix this, run: chmod 600 " + file);
        return token;
    }

    public static String read(Path file) throws IOException {
        return TextFile.read(file, MAX_TOKEN_FILE).strip();
    }
}
