package org.carrel.feature.users;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Implements `carrel user links`, which prints invitation links for users who have no password yet.
@Command(
        name = "links",
        description = {
            "Print invitation links for all users who have no password yet.",
            "Administrators are left out. Earlier links stay valid."
        },
        footer = {"", "Example:", "  carrel user links --group stats --csv > links.csv"})
final class UserLinksCommand extends UserCommand.Change {
    @Option(names = "--group", paramLabel = "GROUP", description = "Include only the members of this group.")
    Optional<String> group = Optional.empty();

    @Option(names = "--csv", description = "Print the invitation links as CSV.")
    boolean csv;

    record Response(List<UserInvitation> items) {}

    @Override
    public Integer call() throws IOException, CommandException {
        String query = group.map(name -> "?group=" + URLEncoder.encode(name, StandardCharsets.UTF_8))
                .orElse("");
        Response response =
                send(client -> client.post(UserResources.INVITATION_LINKS + query, Map.of(), Response.class));
        if (server.options.json) printJson(response);
        else
            InvitationLink.print(
                    response.items().stream().map(UserLinksCommand::link).toList(), csv, environment());
        if (response.items().isEmpty()) printlnError("No users are waiting for an invitation.");
        return ExitCode.OK.code();
    }

    private static InvitationLink link(UserInvitation invitation) {
        UserInfo user = invitation.user();
        return new InvitationLink(user.user(), user.name(), invitation.link(), user.email(), invitation.expires());
    }
}
