package org.carrel.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the interfaces of the current code with those of every recorded release. Metrics and the compatibility APIs
/// need a running server and are checked in `e2e/ServerInterfacesTest`.
class InterfacesTest {
    private static final String COMMANDS = "commands.txt";
    private static final String EXIT_CODES = "exit-codes.txt";
    private static final String TABLES = "tables.txt";
    private static final String REST = "rest.txt";
    private static final String SETTINGS = "settings.txt";
    private static final String NODE_MESSAGES = "node-messages.txt";

    @TempDir
    Path directory = Path.of("/");

    @Test
    void released_commands_and_options_still_exist() throws Exception {
        RecordedRelease.assertCompatible(
                COMMANDS,
                CommandFacts.collect(directory),
                "A command line that worked with a release must still work.");
    }

    @Test
    void exit_codes_keep_their_meaning() throws Exception {
        RecordedRelease.assertCompatible(
                EXIT_CODES, ExitCodeFacts.collect(directory), "Scripts rely on the exit codes.");
    }

    @Test
    void columns_keep_their_titles_and_positions() throws Exception {
        RecordedRelease.assertCompatible(
                TABLES,
                TableFacts.collect(EntryPoints.openApi(), directory),
                "Scripts read columns by position, so a new column must be the last one.");
    }

    @Test
    void released_rest_operations_and_fields_still_exist() throws Exception {
        RecordedRelease.assertCompatible(
                REST, RestFacts.collect(EntryPoints.openApi()), "A REST client written for a release must still work.");
    }

    @Test
    void released_settings_keys_are_still_accepted() throws Exception {
        Set<String> keys = new HashSet<>();
        for (RecordedRelease release : RecordedRelease.with(SETTINGS))
            keys.addAll(release.read(SETTINGS).subjects());
        RecordedRelease.assertCompatible(
                SETTINGS,
                SettingsFacts.among(keys, directory),
                "A settings file written for a release must still work.");
    }

    @Test
    void messages_between_nodes_keep_their_json() throws Exception {
        RecordedRelease.assertCompatible(
                NODE_MESSAGES,
                NodeMessageFacts.collect(),
                "Old and new nodes run in the same cluster during an upgrade and must understand each other.");
    }

    @Test
    @LongScenario("record-release")
    void record_a_release() throws Exception {
        RecordedRelease release = RecordedRelease.toRecord();
        JsonNode openApi = EntryPoints.openApi();
        release.record(COMMANDS, CommandFacts.collect(directory));
        release.record(EXIT_CODES, ExitCodeFacts.collect(directory));
        release.record(TABLES, TableFacts.collect(openApi, directory));
        release.record(REST, RestFacts.collect(openApi));
        release.record(NODE_MESSAGES, NodeMessageFacts.collect());
        release.record(SETTINGS, SettingsFacts.discover(directory));
    }
}
