package org.carrel.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiException;
import org.carrel.api.ApiWords;
import org.carrel.api.Json;
import org.carrel.api.ServerAddress;
import org.carrel.api.TokenAnswer;
import org.carrel.api.TokenInfo;
import org.carrel.api.TokenRequest;
import org.carrel.file.AtomicFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `carrel token`
@Command(
        name = "token",
        description = {
            "Makes a token by which programs and this command act for you.",
            "Asks for your password, or reads it from standard input; with --browser you say yes on a page instead."
        },
        footer = {"", "Example:", "  carrel token --user ada --expires 30d --save"})
final class TokenCommand implements Callable<Integer> {
    private final CommandEnvironment environment;

    @Mixin
    ServerOptions server = new ServerOptions();

    @Option(names = "--user", paramLabel = "USER", description = "Who you are; else the name on this machine.")
    Optional<String> user = Optional.empty();

    @Option(
            names = "--scope",
            paramLabel = "SCOPE",
            split = ",",
            description = "use, publish, admin, metrics, nodes or pool; else use. May be given several times.")
    List<String> scopes = List.of();

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            description = "How long it holds: 90s, 15m, 12h, 30d; from 60s to 365d, else 24h.")
    Optional<String> expires = Optional.empty();

    @Option(
            names = "--browser",
            description = "Print the address of a page on which you say yes, for people without a password here.")
    boolean browser;

    @Option(names = "--save", description = "Write it to ~/.config/carrel/token, where this command finds it.")
    boolean save;

    @Option(names = "--list", description = "List your tokens instead, without their secrets.")
    boolean list;

    @Option(names = "--revoke", paramLabel = "ID", description = "Revoke this one instead.")
    Optional<String> revoke = Optional.empty();

    TokenCommand(CommandEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException, Failure, InterruptedException {
        if (list) return list();
        if (revoke.isPresent()) return revoke(revoke.get());
        ServerAddress address = server.address(environment);
        ServerOptions.warnIfReadable(address, environment);
        TokenRequest wanted = new TokenRequest(
                scopes.isEmpty() ? null : scopes,
                expires.map(TokenCommand::seconds).orElse(null),
                null);
        TokenAnswer made =
                browser ? new BrowserToken(server, environment).make(address, wanted) : byPassword(address, wanted);
        if (!save) environment.out().println(server.json ? Json.pretty(made) : made.token());
        else save(made);
        return Exit.OK.code();
    }

    private TokenAnswer byPassword(ServerAddress address, TokenRequest wanted) throws IOException, Failure {
        String name = user.or(() -> environment.variable("USER"))
                .orElseThrow(() -> new Failure(Exit.USAGE, "say who you are with --user"));
        String password = environment
                .askSecret()
                .apply("Password of " + name + ": ")
                .filter(text -> !text.isEmpty())
                .orElseThrow(() -> new Failure(Exit.USAGE, "a password is needed"));
        ApiClient client = server.trusting(ApiClient.withPassword(address, name, password.toCharArray()), environment);
        try {
            return client.post(ApiWords.TOKENS, wanted, TokenAnswer.class);
        } catch (ApiException refused) {
            if (refused.status() == 401)
                throw new Failure(
                        Exit.NOT_SIGNED_IN,
                        ErrorSentences.said(refused)
                                + "\nWho signs in by a provider has no password here: carrel token --browser");
            throw refused;
        }
    }

    private void save(TokenAnswer made) throws IOException {
        Path file = ServerOptions.tokenFile(environment);
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null) throw new IOException("no directory for " + file);
        Files.createDirectories(directory);
        AtomicFile.replace(file, (made.token() + "\n").getBytes(StandardCharsets.US_ASCII));
        if (server.json)
            environment.out().println(Json.pretty(Map.of("file", file.toString(), "expires", made.expires())));
        else environment.out().println("Saved to " + file + "; it holds until " + made.expires() + ".");
    }

    private int list() throws IOException {
        List<TokenInfo> tokens = server.client(environment).list(ApiWords.TOKENS, TokenInfo.class);
        if (server.json) environment.out().println(Json.pretty(Map.of("items", tokens)));
        else if (tokens.isEmpty()) environment.out().println("You have no tokens.");
        else
            Formatting.table(
                            List.of("ID", "SCOPES", "MADE", "EXPIRES"),
                            tokens.stream().map(this::row).toList(),
                            environment.colours())
                    .forEach(environment.out()::println);
        return Exit.OK.code();
    }

    private List<String> row(TokenInfo token) {
        return List.of(
                token.id(),
                String.join(",", token.scopes()),
                Formatting.ago(token.created(), environment.clock().instant()),
                Formatting.ago(token.expires(), environment.clock().instant()));
    }

    private int revoke(String id) throws IOException, Failure {
        if (!id.matches("[a-zA-Z0-9_-]{1,64}")) throw new Failure(Exit.USAGE, "not the id of a token");
        server.client(environment).delete(ApiWords.TOKENS + "/" + id);
        if (!server.json) environment.out().println("Revoked.");
        return Exit.OK.code();
    }

    /// @param text a whole number and one of `s m h d`
    static Long seconds(String text) {
        if (!text.matches("[0-9]{1,9}[smhd]"))
            throw new IllegalArgumentException(
                    "--expires: write 90s, 15m, 12h or 30d, not \"" + Formatting.clean(text) + "\"");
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
