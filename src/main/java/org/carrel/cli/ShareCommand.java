package org.carrel.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.ParticipantInfo;
import org.carrel.api.SessionInfo;
import org.carrel.api.ShareLinkInfo;
import org.carrel.api.ShareRequest;
import org.carrel.api.SharingInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Implements `carrel share ID|APP`, which creates, lists and revokes a session's sharing links.
@Command(
        name = "share",
        description = {
            "Create a link that lets other users join your session.",
            "Users who join can do everything that you can do in the session, including"
                    + " reading and changing your files. For view-only access, use --look."
        },
        footer = {"", "Example:", "  carrel share faithful --look --for 2h"})
final class ShareCommand extends ApiCommand {

    @Mixin
    SessionArgument sessionArgument = new SessionArgument();

    @Option(
            names = "--look",
            description = "Give view-only access: users see what you see but cannot"
                    + " change anything. Available only for Shiny apps.")
    boolean viewOnly;

    @Option(
            names = "--for",
            paramLabel = "TIME",
            description = "Lifetime of the link, such as 15m or 2h (default: 1h, maximum:"
                    + " 1d). When the link expires, users who joined lose access.")
    Optional<String> lifetime = Optional.empty();

    @Option(
            names = "--people",
            paramLabel = "N",
            description = "Number of users who can join with the link (default: 1, maximum: 20).")
    Optional<Integer> maxParticipants = Optional.empty();

    @Option(names = "--list", description = "List the users and links that have access to the session.")
    boolean list;

    @Option(names = "--end", description = "Stop sharing the session: revoke all links and remove all participants.")
    boolean end;

    @Override
    public Integer call() throws IOException, CommandException {
        ApiClient client = client();
        SessionInfo session = sessionArgument.find(client, false);
        String sharing = ApiProtocol.SESSIONS + "/" + session.id() + "/sharing";
        if (list) return show(client.get(sharing, SharingInfo.class));
        if (end) return show(client.delete(sharing, SharingInfo.class));
        Integer minutes = lifetime.map(TokenCommand::parseSeconds)
                .map(seconds -> Math.toIntExact(Math.min(Integer.MAX_VALUE, (seconds + 59) / 60)))
                .orElse(null);
        ShareRequest request = new ShareRequest(viewOnly ? "view" : "work", minutes, maxParticipants.orElse(null));
        if (Boolean.TRUE.equals(client.get(sharing, SharingInfo.class).hasSecrets()))
            environment()
                    .err()
                    .println(
                            "Warning: this session has your personal secrets. Anyone who joins can read and keep them.");
        ShareLinkInfo link = client.post(sharing + "/links", request, ShareLinkInfo.class);
        if (server.json) printJson(link);
        else println(String.valueOf(link.url()));
        return ExitCode.OK.code();
    }

    private int show(SharingInfo sharing) {
        if (server.json) {
            printJson(sharing);
            return ExitCode.OK.code();
        }
        List<List<String>> rows = new ArrayList<>();
        for (ParticipantInfo each : sharing.participants())
            rows.add(List.of(each.user(), each.role(), each.until().toString(), each.here() ? "here" : "away"));
        for (ParticipantInfo each : sharing.asking())
            rows.add(List.of(each.user(), each.role(), each.until().toString(), "asks"));
        for (ShareLinkInfo each : sharing.links())
            rows.add(List.of("(link)", each.role(), each.until().toString(), each.came() + " of " + each.people()));
        if (rows.isEmpty()) println("This session is not shared with anyone.");
        else printTable(List.of("WHO", "MAY", "UNTIL", ""), rows);
        return ExitCode.OK.code();
    }
}
