package org.carrel.cli;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import org.carrel.base.json.Json;
import org.carrel.web.api.ApiClient;
import org.carrel.web.api.ApiProtocol;
import org.carrel.web.api.SessionInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Implements `carrel extend`, which resets the idle timeout of a session.
@Command(
        name = "extend",
        description = "Keep an idle session running by resetting its idle timeout.",
        footer = {"", "Example:", "  carrel extend notebook"})
final class ExtendCommand implements Callable<Integer> {
    private final CommandEnvironment environment;

    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    SessionArgument sessionArgument = new SessionArgument();

    ExtendCommand(CommandEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException, CommandException {
        ApiClient client = server.client(environment);
        SessionInfo session = sessionArgument.find(client, false);
        // Report an error if the session would be stopped even after an extension.
        if (Boolean.TRUE.equals(session.stopsAnyway()) && session.stopsAt() != null && "warn".equals(session.verdict()))
            throw new CommandException(
                    ExitCode.FAILED,
                    "The session cannot be extended: " + Formatting.clean(String.valueOf(session.reason()))
                            + ". Save your work.");
        SessionInfo now =
                client.post(ApiProtocol.SESSIONS + "/" + session.id() + "/extend", Map.of(), SessionInfo.class);
        if (server.json) environment.out().println(Json.pretty(now));
        else environment.out().println("Extended the session. Its idle timeout has been reset.");
        return ExitCode.OK.code();
    }
}
