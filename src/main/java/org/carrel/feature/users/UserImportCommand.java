package org.carrel.feature.users;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.carrel.base.json.Json;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.Exit;
import org.carrel.cli.Failure;
import org.carrel.cli.Formatting;
import org.carrel.feature.users.roster.RosterInfo;
import org.carrel.feature.users.roster.RosterLine;
import org.carrel.web.api.ApiClient;
import org.carrel.web.api.ApiWords;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `carrel user import`
@Command(
        name = "import",
        description = {
            "Import users from a class list (a CSV file of students) or from a Carrel users file.",
            "A class list is a CSV file exported from a spreadsheet or learning platform. This"
                    + " command shows a preview and asks for confirmation. In scripts, --yes is required."
        },
        footer = {
            "",
            "Example:",
            "  carrel user import class.csv --group stats",
            "  carrel user import class.csv --yes --csv > links.csv"
        })
final class UserImportCommand implements Callable<Integer> {
    private static final int BYTES_MOST = 1 << 20;

    private final CommandEnvironment environment;

    @Mixin
    ProvenServer server = new ProvenServer();

    @Parameters(index = "0", paramLabel = "FILE", description = "Class list (CSV) or users file to import.")
    Path file = Path.of("");

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            split = ",",
            description = "Add all imported users to this group, in addition to the groups in the file.")
    List<String> groups = List.of();

    @Option(
            names = "--mail",
            description = "Email an invitation link to each user, at the address given in the class list.")
    boolean mail;

    @Option(names = "--csv", description = "Print the invitation links as CSV.")
    boolean csv;

    @Option(names = "--yes", description = "Skip the confirmation prompt.")
    boolean yes;

    UserImportCommand(CommandEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException, Failure {
        byte[] list = read(file);
        return server.ask(environment, true, client -> take(client, list));
    }

    private int take(ApiClient client, byte[] list) throws IOException, Failure {
        RosterInfo plan = send(client, list, "");
        RosterPreview preview = new RosterPreview(plan);
        if (!server.options.json) preview.lines(environment.colours()).forEach(environment.err()::println);
        if (preview.changes() == 0 && !(preview.invited() > 0 && isAgreed("Create new invitation links?"))) {
            if (server.options.json) environment.out().println(Json.pretty(plan));
            else environment.err().println("There are no changes to import.");
            return Exit.OK.code();
        }
        if (preview.changes() > 0 && !isAgreed("Import these users?"))
            throw new Failure(Exit.FAILED, "No users were imported. To skip the confirmation prompt, use --yes.");
        RosterInfo done = apply(client, list);
        if (server.options.json) environment.out().println(Json.pretty(done));
        else report(plan, done);
        return Exit.OK.code();
    }

    private RosterInfo send(ApiClient client, byte[] list, String how) throws IOException {
        String all = URLEncoder.encode(String.join(",", groups), StandardCharsets.UTF_8);
        String query = (groups.isEmpty() ? "" : "groups=" + all + "&") + how;
        return client.postFile(
                ApiWords.ROSTER + (query.isEmpty() ? "" : "?" + query), "text/csv", list, RosterInfo.class);
    }

    private boolean isAgreed(String question) {
        return yes || environment.isAgreed(question + " [y/N] ");
    }

    private RosterInfo apply(ApiClient client, byte[] list) throws IOException {
        try {
            return mail ? applyAndMail(client, list) : send(client, list, "apply=true");
        } catch (IOException interrupted) {
            environment
                    .err()
                    .println(
                            "The import may be incomplete. Run the same command again to finish it and to get the links.");
            throw interrupted;
        }
    }

    /// One request sends only as many emails as it has time for, so it is repeated while it makes progress.
    private RosterInfo applyAndMail(ApiClient client, byte[] list) throws IOException {
        RosterInfo first = send(client, list, "apply=true&mail=true");
        RosterInfo last = first;
        Set<String> mailed = new HashSet<>();
        while (mailed.addAll(usersWithLink(last, true)) && Objects.requireNonNullElse(last.unsent(), 0) > 0) {
            environment.err().println("Emails left to send: " + last.unsent() + ".");
            last = send(client, list, "apply=true&mail=true");
        }
        List<RosterLine> lines = first.items().stream()
                .map(line -> line.link() != null && mailed.contains(line.user()) ? line.asMailed() : line)
                .toList();
        return new RosterInfo(
                lines, first.guessed(), first.headerLine(), first.columns(), first.invited(), last.unsent());
    }

    private static List<String> usersWithLink(RosterInfo done, boolean mailed) {
        return done.items().stream()
                .filter(line -> line.link() != null && line.mailed() == mailed)
                .map(line -> String.valueOf(line.user()))
                .toList();
    }

    private void report(RosterInfo plan, RosterInfo done) {
        InvitationLink.print(
                done.items().stream()
                        .filter(it -> it.link() != null)
                        .map(it -> new InvitationLink(it.user(), it.name(), it.link(), it.email(), it.expires()))
                        .toList(),
                csv,
                environment);
        Set<RosterLine> announced = Set.copyOf(plan.items());
        for (RosterLine line : done.items())
            if (line.why() != null && !announced.contains(line))
                environment
                        .err()
                        .println(Formatting.clean("Line " + line.line() + " was skipped: " + line.why() + "."));
        if (!mail) return;
        environment
                .err()
                .println("Links emailed now or in the last hour: "
                        + usersWithLink(done, true).size() + ".");
        List<String> unsent = usersWithLink(done, false);
        if (!unsent.isEmpty())
            environment
                    .err()
                    .println(Formatting.clean("Links that could not be emailed: " + unsent.size() + " ("
                            + String.join(", ", unsent) + "). Run the command again, or send these links yourself."));
    }

    private static byte[] read(Path file) throws IOException, Failure {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] list = in.readNBytes(BYTES_MOST + 1);
            if (list.length > BYTES_MOST)
                throw new Failure(
                        Exit.USAGE,
                        "The file is larger than 1 MiB. Remove the columns that are not needed and try again.");
            return list;
        }
    }
}
