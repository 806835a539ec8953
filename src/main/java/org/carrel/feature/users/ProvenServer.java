package org.carrel.feature.users;

import java.io.IOException;
import java.util.Optional;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.ErrorSentences;
import org.carrel.cli.Exit;
import org.carrel.cli.Failure;
import org.carrel.cli.ServerOptions;
import org.carrel.web.api.ApiClient;
import org.carrel.web.api.ApiException;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.Me;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// A server that is told with each request who asks, by name and password: it lets no token change users. On the
/// machine
/// itself its own socket is enough.
final class ProvenServer {
    @Mixin
    ServerOptions options = new ServerOptions();

    @Option(
            names = "--as",
            paramLabel = "USER",
            description = "Authenticate as this user (default: the owner of your"
                    + " token, or your login name on this computer).")
    Optional<String> as = Optional.empty();

    @FunctionalInterface
    interface Request<T> {
        T send(ApiClient client) throws IOException, Failure;
    }

    /// @param orMachine whether this machine's own socket may be asked, as which nobody has a password
    <T> T ask(CommandEnvironment environment, boolean orMachine, Request<T> request) throws IOException, Failure {
        ApiClient client = options.client(environment);
        if (client.isLocal() && orMachine) return request.send(client);
        String name = name(client, environment);
        String password = environment
                .askSecret()
                .apply("Password for " + name + ": ")
                .filter(text -> !text.isEmpty())
                .orElseThrow(() -> new Failure(Exit.USAGE, "A password is required."));
        ServerOptions.warnIfReadable(client.address(), environment);
        try {
            return request.send(options.trusting(
                    ApiClient.withPassword(client.address(), name, password.toCharArray()), environment));
        } catch (ApiException refused) {
            if (refused.status() == 401) throw new Failure(Exit.NOT_SIGNED_IN, ErrorSentences.said(refused));
            throw refused;
        }
    }

    private String name(ApiClient client, CommandEnvironment environment) throws IOException, Failure {
        if (as.isPresent()) return as.get();
        if (!client.isLocal()) {
            try {
                return client.get(ApiWords.ME, Me.class).user();
            } catch (ApiException withoutToken) {
                if (withoutToken.status() != 401) throw withoutToken;
            }
        }
        return environment
                .variable("USER")
                .orElseThrow(
                        () -> new Failure(Exit.USAGE, "Could not determine your user name. Specify it with --as."));
    }
}
