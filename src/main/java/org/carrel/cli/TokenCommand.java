package org.carrel.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiException;
import org.carrel.api.ApiProtocol;
import org.carrel.api.TokenAnswer;
import org.carrel.api.TokenInfo;
import org.carrel.api.TokenRequest;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.base.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Implements `carrel token`, which creates, lists and revokes API tokens.
@Command(
        name = "token",
        description = {
            "Create, list or revoke your API tokens.",
            "A token lets the command line and other programs act on your behalf. To"
                    + " create a token, enter your password at the prompt or on standard input."
                    + " Alternatively, use --browser to approve the request in your browser."
        },
        footer = {"", "Example:", "  carrel token --user ada --expires 30d --save"})
public final class TokenCommand extends ApiCommand {

    @Option(
            names = "--user",
            paramLabel = "USER",
            description = "Your Carrel user name (default: your login name on this computer).")
    Optional<String> user = Optional.empty();

    @Option(
            names = "--scope",
            paramLabel = "SCOPE",
            split = ",",
            description = "Scope of the token: `use`, `content`, `publish`, `admin`, `metrics`,"
                    + " `nodes` or `pool` (default: `use`). Can be repeated.")
    List<String> scopes = List.of();

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            description = "Lifetime of the token, from 60s to 365d (default: 24h). Examples: 15m, 12h, 30d.")
    Optional<String> expires = Optional.empty();

    @Option(
            names = "--browser",
            description = "Print a URL where you can approve the token"
                    + " request. Use this if you have no Carrel password.")
    boolean browser;

    @Option(
            names = "--save",
            description = "Save the token to ~/.config/carrel/token, where other carrel commands find it.")
    boolean save;

    @Option(names = "--list", description = "List your tokens. The secret values are not shown.")
    boolean list;

    @Option(names = "--revoke", paramLabel = "ID", description = "Revoke the token with this ID.")
    Optional<String> revoke = Optional.empty();

    @Override
    public Integer call() throws IOException, CommandException, InterruptedException {
        if (list) return list();
        if (revoke.isPresent()) return revoke(revoke.get());
        ServerAddress address = server.address(environment());
        ServerOptions.warnIfUnencrypted(address, environment());
        TokenRequest request = new TokenRequest(
                scopes.isEmpty() ? null : scopes,
                expires.map(TokenCommand::parseSeconds).orElse(null),
                null);
        TokenAnswer created = browser
                ? new BrowserTokenFlow(server, environment()).requestToken(address, request)
                : createWithPassword(address, request);
        if (!save) println(server.json ? Json.pretty(created) : created.token());
        else save(created);
        return ExitCode.OK.code();
    }

    private TokenAnswer createWithPassword(ServerAddress address, TokenRequest request)
            throws IOException, CommandException {
        String name = user.or(() -> environment().variable("USER"))
                .orElseThrow(() -> new CommandException(
                        ExitCode.USAGE, "Could not determine your user name. Specify it with --user."));
        String password = environment()
                .promptSecret()
                .apply("Password for " + name + ": ")
                .filter(text -> !text.isEmpty())
                .orElseThrow(() -> new CommandException(ExitCode.USAGE, "A password is required."));
        ApiClient client =
                server.configureTrust(ApiClient.withPassword(address, name, password.toCharArray()), environment());
        try {
            return client.post(ApiProtocol.TOKENS, request, TokenAnswer.class);
        } catch (ApiException refused) {
            if (refused.status() == 401)
                throw new CommandException(
                        ExitCode.NOT_SIGNED_IN,
                        CommandErrorMessages.serverMessage(refused)
                                + "\nIf you sign in through an identity provider and have"
                                + " no Carrel password, run: carrel token --browser");
            throw refused;
        }
    }

    private void save(TokenAnswer created) throws IOException {
        Path file = ServerOptions.tokenFile(environment());
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null) throw new IOException("Could not determine the parent directory of " + file);
        Files.createDirectories(directory);
        AtomicFile.replace(file, (created.token() + "\n").getBytes(StandardCharsets.US_ASCII));
        if (server.json) printJson(Map.of("file", file.toString(), "expires", created.expires()));
        else println("Saved the token to " + file + ". The token expires at " + created.expires() + ".");
    }

    private int list() throws IOException {
        List<TokenInfo> tokens = client().list(ApiProtocol.TOKENS, TokenInfo.class);
        if (server.json) printJsonItems(tokens);
        else if (tokens.isEmpty()) println("You have no tokens.");
        else
            printTable(
                    List.of("ID", "SCOPES", "MADE", "EXPIRES"),
                    tokens.stream().map(this::row).toList());
        return ExitCode.OK.code();
    }

    private List<String> row(TokenInfo token) {
        return List.of(
                token.id(),
                String.join(",", token.scopes()),
                Formatting.ago(token.created(), now()),
                Formatting.ago(token.expires(), now()));
    }

    private int revoke(String id) throws IOException, CommandException {
        if (!id.matches("[a-zA-Z0-9_-]{1,64}"))
            throw new CommandException(
                    ExitCode.USAGE, "Invalid token ID. To list your tokens, run: carrel token --list");
        client().delete(ApiProtocol.TOKENS + "/" + id);
        if (!server.json) println("Revoked the token.");
        return ExitCode.OK.code();
    }

    /// Parses a duration and returns it in seconds.
    /// @param text an integer followed by the unit s, m, h or d
    public static Long parseSeconds(String text) {
        if (!text.matches("[0-9]{1,9}[smhd]"))
            throw new IllegalArgumentException("\"" + Formatting.clean(text)
                    + "\" is not a valid duration. Use a value such as 90s, 15m, 12h or 30d.");
        long count = Long.parseLong(text.substring(0, text.length() - 1));
        Duration length = switch (text.charAt(text.length() - 1)) {
            case 's' -> Duration.ofSeconds(count);
            case 'm' -> Duration.ofMinutes(count);
            case 'h' -> Duration.ofHours(count);
            default -> Duration.ofDays(count);
        };
        return length.toSeconds();
    }
}
