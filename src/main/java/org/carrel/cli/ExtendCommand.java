package org.carrel.cli;

import java.io.IOException;
import java.util.Map;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.SessionInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Implements `carrel extend`, which resets the idle timeout of a session.
@Command(
        name = "extend",
        description = "Keep an idle session running by resetting its idle timeout.",
        footer = {"", "Example:", "  carrel extend notebook"})
final class ExtendCommand extends ApiCommand {

    @Mixin
    SessionArgument sessionArgument = new SessionArgument();

    @Override
    public Integer call() throws IOException, CommandException {
        ApiClient client = client();
        SessionInfo session = sessionArgument.find(client, false);
        if (session.job() != null)
            throw new CommandException(ExitCode.FAILED, "A job is never idle, and its time limit cannot be extended.");
        // Report an error if the session would be stopped even after an extension.
        if (Boolean.TRUE.equals(session.stopsAnyway()) && session.stopsAt() != null && "warn".equals(session.verdict()))
            throw new CommandException(
                    ExitCode.FAILED,
                    "The session cannot be extended: " + Formatting.clean(String.valueOf(session.reason()))
                            + ". Save your work.");
        SessionInfo now =
                client.post(ApiProtocol.SESSIONS + "/" + session.id() + "/extend", Map.of(), SessionInfo.class);
        if (server.json) printJson(now);
        else println("Extended the session. Its idle timeout has been reset.");
        return ExitCode.OK.code();
    }
}
