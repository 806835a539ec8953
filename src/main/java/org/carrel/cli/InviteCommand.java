package org.carrel.cli;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.api.InvitationAnswer;
import org.carrel.api.InvitationRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Implements `carrel invite`, which creates a token that lets a new node join the cluster.
@Command(
        name = "invite",
        description = {
            "Create a token that lets a new node join the cluster.",
            "The new node does not need the cluster key. The token is short-lived and can be"
                    + " used only once. Run this command as root on a node that has the cluster key."
        },
        footer = {"", "Example:", "  sudo carrel invite", "Then, on the new node:", "  sudo carrel join"})
final class InviteCommand extends ApiCommand {

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            description = "Lifetime of the token, from 60s to 24h (default: 15m). Examples: 90s, 15m, 12h.")
    Optional<String> expires = Optional.empty();

    @Option(
            names = "--roles",
            split = ",",
            paramLabel = "ROLES",
            description = "Roles that the new node may have: `agent` (runs sessions),"
                    + " `gateway` (serves users), or `agent,gateway` (the default). A"
                    + " node with only the `agent` role cannot act on behalf of users.")
    List<String> roles = List.of();

    @Override
    public Integer call() throws IOException, CommandException {
        InvitationAnswer invitation = server.localClient(environment(), "carrel invite")
                .post(
                        ApiProtocol.INVITATIONS,
                        new InvitationRequest(
                                expires.map(TokenCommand::parseSeconds).orElse(null), roles.isEmpty() ? null : roles),
                        InvitationAnswer.class);
        if (server.json) printJson(invitation);
        else {
            println(invitation.token());
            printlnError("This token lets one node join as " + String.join(",", invitation.roles())
                    + ". It expires at "
                    + invitation.expires()
                    + ". On the new node, run \"carrel join\" as root and paste the token at the prompt."
                    + " Keep the token secret: anyone who has it can add a node to the cluster.");
        }
        return ExitCode.OK.code();
    }
}
