package org.carrel.feature.users;

import java.io.IOException;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiException;
import org.carrel.api.ApiProtocol;
import org.carrel.api.Me;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.CommandErrorMessages;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.ServerOptions;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of commands that modify users. The server does not accept tokens for such changes, so these commands
/// send a user name and password with each request. If a command uses a node's local socket, it needs no password.
final class PasswordAuthOptions {
    @Mixin
    ServerOptions options = new ServerOptions();

    @Option(
            names = "--as",
            paramLabel = "USER",
            description = "Authenticate as this user (default: the owner of your"
                    + " token, or your login name on this computer).")
    Optional<String> asUser = Optional.empty();

    @FunctionalInterface
    interface Request<T> {
        T send(ApiClient client) throws IOException, CommandException;
    }

    /// Sends a request, and prompts for the user's password first if it is required.
    /// @param allowLocalSocket whether the request may be sent without a password over this machine's local socket
    <T> T send(CommandEnvironment environment, boolean allowLocalSocket, Request<T> request)
            throws IOException, CommandException {
        ApiClient client = options.client(environment);
        if (client.isLocal() && allowLocalSocket) return request.send(client);
        String name = userName(client, environment);
        try {
            return request.send(options.passwordClient(client.address(), name, environment));
        } catch (ApiException refused) {
            if (refused.status() == 401)
                throw new CommandException(ExitCode.NOT_SIGNED_IN, CommandErrorMessages.serverMessage(refused));
            throw refused;
        }
    }

    private String userName(ApiClient client, CommandEnvironment environment) throws IOException, CommandException {
        if (asUser.isPresent()) return asUser.get();
        if (!client.isLocal()) {
            try {
                return client.get(ApiProtocol.ME, Me.class).user();
            } catch (ApiException withoutToken) {
                if (withoutToken.status() != 401) throw withoutToken;
            }
        }
        return environment
                .variable("USER")
                .orElseThrow(() -> new CommandException(
                        ExitCode.USAGE, "Could not determine your user name. Specify it with --as."));
    }
}
