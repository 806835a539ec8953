package org.carrel.cli;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiWords;
import org.carrel.api.Json;
import org.carrel.api.RosterInfo;
import org.carrel.api.RosterLine;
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
    /// How many lines are shown of what needs no decision.
    private static final int SHOWN_MOST = 40;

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
        if (!server.options.json) show(plan);
        long changes = count(plan, "new") + count(plan, "changed");
        if (changes == 0) {
            if (server.options.json) environment.out().println(Json.pretty(plan));
            else environment.err().println("There are no changes to import.");
            return Exit.OK.code();
        }
        if (!yes && !environment.isAgreed("Import these users? [y/N] "))
            throw new Failure(Exit.FAILED, "No users were imported. To skip the confirmation prompt, use --yes.");
        RosterInfo done = send(client, list, "apply=true" + (mail ? "&mail=true" : ""));
        if (server.options.json) environment.out().println(Json.pretty(done));
        else links(done);
        return Exit.OK.code();
    }

    private RosterInfo send(ApiClient client, byte[] list, String how) throws IOException {
        String all = URLEncoder.encode(String.join(",", groups), StandardCharsets.UTF_8);
        String query = (groups.isEmpty() ? "" : "groups=" + all + "&") + how;
        return client.postFile(
                ApiWords.ROSTER + (query.isEmpty() ? "" : "?" + query), "text/csv", list, RosterInfo.class);
    }

    private void show(RosterInfo plan) {
        if (plan.guessed() != null)
            environment
                    .err()
                    .println("Carrel guessed that the file's encoding is " + Formatting.clean(plan.guessed())
                            + ". If names look wrong, save the file as \"CSV UTF-8\".");
        List<List<String>> rows = new ArrayList<>();
        for (RosterLine line : plan.items())
            if (!line.what().equals("same") && (line.what().equals("skipped") || rows.size() < SHOWN_MOST))
                rows.add(List.of(
                        line.line() == 0 ? "" : Integer.toString(line.line()),
                        line.what(),
                        Objects.requireNonNullElse(line.user(), ""),
                        Objects.requireNonNullElse(line.name(), ""),
                        line.why() == null ? String.join(",", line.groups()) : line.why()));
        if (!rows.isEmpty())
            Formatting.table(List.of("LINE", "WHAT", "USER", "NAME", "GROUPS"), rows, environment.colours())
                    .forEach(environment.err()::println);
        environment
                .err()
                .println("New users: " + count(plan, "new") + ", existing users added to groups: "
                        + count(plan, "changed") + ", unchanged: " + count(plan, "same") + ", skipped: "
                        + count(plan, "skipped") + ".");
    }

    private void links(RosterInfo done) {
        List<RosterLine> links =
                done.items().stream().filter(it -> it.link() != null).toList();
        if (csv) environment.out().println("user,name,link");
        for (RosterLine each : links) {
            List<String> cells = List.of(
                    Objects.requireNonNullElse(each.user(), ""),
                    Objects.requireNonNullElse(each.name(), ""),
                    Objects.requireNonNullElse(each.link(), ""));
            environment
                    .out()
                    .println(
                            csv
                                    ? String.join(
                                            ",",
                                            cells.stream().map(Formatting::csv).toList())
                                    : Formatting.clean(cells.getFirst()) + "  " + Formatting.clean(cells.getLast()));
        }
        long unsent = links.stream().filter(it -> !it.mailed()).count();
        if (mail && unsent > 0)
            environment
                    .err()
                    .println(
                            "Links that could not be emailed: " + unsent + ". Send these links to the users yourself.");
        if (!links.isEmpty())
            environment
                    .err()
                    .println("Each link lets one user set a password. Anyone who has a link can sign in as that user.");
    }

    private static long count(RosterInfo plan, String what) {
        return plan.items().stream().filter(it -> it.what().equals(what)).count();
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
