package org.carrel.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Collects the columns of the tables and CSV files that commands print. Each column is recorded with its position, so
/// new columns can be added only at the end.
public final class TableFacts {
    /// The commands that print a table. Add new such commands to this list. `FILE` stands for a class list.
    /// Commands that need the local socket are in `e2e/ServerInterfacesTest`.
    private static final List<String> COMMANDS = List.of(
            "apps",
            "apps x",
            "course-editors",
            "course-files",
            "disk",
            "environment x",
            "folder",
            "forget --list",
            "home",
            "launch",
            "ledger",
            "ledger --csv",
            "nodes",
            "pools",
            "pools x",
            "published",
            "published processes x",
            "published runs x",
            "published versions x",
            "published visits x",
            "quota",
            "quota --all",
            "rserve",
            "sessions",
            "sessions --all",
            "share aaaaaaaaaaaaaaaa --list",
            "token --list",
            "user import FILE --yes --csv",
            "user links --csv",
            "user list");

    private static final Pattern GAP = Pattern.compile(" {2,}");
    private static final Pattern TABLE_HEADER = Pattern.compile("[A-Z][^a-z]* {2}[^a-z]+");
    private static final Pattern CSV_HEADER = Pattern.compile("\\w{2,}(,\\w{2,})+");

    private TableFacts() {}

    static InterfaceFacts collect(JsonNode openApi, Path home) throws Exception {
        Path classList = Files.writeString(home.resolve("class.csv"), "user\nada\n");
        InterfaceFacts facts = new InterfaceFacts();
        try (StubServer server = new StubServer(new SampleResponses(openApi)::to)) {
            for (String command : COMMANDS) {
                String[] arguments = Pattern.compile(" ")
                        .splitAsStream(command)
                        .map(word -> word.equals("FILE") ? classList.toString() : word)
                        .toArray(String[]::new);
                addTables(facts, command, server.run(home, arguments).output());
            }
        }
        return facts;
    }

    public static void addTables(InterfaceFacts facts, String command, String output) {
        List<List<String>> headers = headers(output.lines().toList());
        assertThat(headers)
                .as("tables of \"carrel %s\", which printed:%n%s", command, output)
                .isNotEmpty();
        for (int table = 0; table < headers.size(); table++)
            addColumns(facts, "carrel " + command + ", table " + (table + 1), headers.get(table));
    }

    private static void addColumns(InterfaceFacts facts, String table, List<String> titles) {
        for (int column = 0; column < titles.size(); column++)
            facts.add("%s, column %02d".formatted(table, column + 1), titles.get(column));
    }

    private static List<List<String>> headers(List<String> lines) {
        List<List<String>> headers = new ArrayList<>();
        for (int i = 0; i + 1 < lines.size(); i++) {
            String line = lines.get(i);
            if (CSV_HEADER.matcher(line).matches()) headers.add(List.of(line.split(",", -1)));
            else if (TABLE_HEADER.matcher(line).matches()) {
                List<String> titles = new ArrayList<>(GAP.splitAsStream(line).toList());
                if (GAP.splitAsStream(lines.get(i + 1)).count() > titles.size()) titles.add("(no title)");
                headers.add(titles);
            }
        }
        return headers;
    }
}
