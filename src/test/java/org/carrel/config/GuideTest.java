package org.carrel.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.networknt.schema.JsonSchema;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SpecVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.json.Json;
import org.carrel.base.yaml.JsonSchemaWriter;
import org.carrel.main.Features;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/// Checks that the YAML examples in the guide are accepted by Carrel and by its JSON Schema.
class GuideTest {
    /// Matches a YAML block, which is indented if it is part of a list item.
    private static final Pattern BLOCK = Pattern.compile("(?ms)^( *)```yaml\n(.*?)^\\1```$");

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final JsonSchemaFactory VALIDATORS = JsonSchemaFactory.getInstance(SpecVersion.VersionFlag.V7);
    private static final JsonSchema SCHEMA = VALIDATORS.getSchema(
            Json.pretty(JsonSchemaWriter.schemaOf(Features.ALL.schema().topLevel())));

    @TempDir
    private Path directory;

    @Test
    void settings_in_the_guide_have_no_unknown_keys() throws IOException {
        for (String yaml : examples())
            assertThat(new SettingsFixture(directory).file(yaml).findings())
                    .as(yaml)
                    .noneMatch(line -> line.contains("unknown key") || line.contains("duplicate key"));
    }

    @Test
    void the_schema_is_valid_in_draft_7() {
        // The validator's jar contains this schema.
        assertThat(VALIDATORS
                        .getSchema(SchemaLocation.of("classpath:draft-07/schema"))
                        .validate(SCHEMA.getSchemaNode()))
                .isEmpty();
    }

    @Test
    void the_schema_accepts_every_example() throws IOException {
        for (String yaml : examples()) assertThat(schemaErrors(yaml)).as(yaml).isEmpty();
        assertThat(schemaErrors("{defaults: 0.10, insecure: True, cluster: {mdns: off}, apps: null}"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        lisen    | lisen: 8080
        memroy   | node: {capacity: {memroy: 2G}}
        emial    | tls: {acme: {emial: it@lab.example}}
        titel    | apps: {a: {titel: A}}
        huors    | apps: {a: {choices: {c: {options: {o: {slurm: {huors: 1}}}}}}}
        isuer    | sign-in: {providers: {p: {kind: oidc, isuer: x}}}
        issuer   | sign-in: {providers: {p: {kind: ldap, issuer: x}}}
        kind     | apps: {a: {kind: shinny}}
        headers  | limits: {headers: 1}
        insecure | insecure: maybe
        """)
    void the_schema_refuses_a_misspelled_key_or_a_wrong_value(String key, String yaml) {
        assertThat(schemaErrors(yaml)).anyMatch(error -> error.contains(key));
    }

    /// Parses YAML 1.2 without Carrel's parser, as an editor does.
    private static List<String> schemaErrors(String yaml) {
        JsonNode tree = JSON.valueToTree(
                new Load(LoadSettings.builder().setSchema(new CoreSchema()).build()).loadFromString(yaml));
        return SCHEMA.validate(tree).stream().map(Object::toString).toList();
    }

    private static List<String> examples() throws IOException {
        List<String> examples = new ArrayList<>();
        try (Stream<Path> pages = Files.list(Path.of("docs/guide"))) {
            for (Path page :
                    Stream.concat(Stream.of(Path.of("README.md")), pages).toList())
                for (var block : BLOCK.matcher(Files.readString(page)).results().toList()) {
                    String yaml = block.group(2).indent(-block.group(1).length());
                    if (page.getFileName().toString().startsWith("helm")) {
                        // HelmChartTest checks the chart's own values.
                        if (!yaml.contains("settings:")) continue;
                        yaml = helmSettings(yaml);
                    }

                    boolean isComposeFile = yaml.startsWith("services:");
                    if (!isComposeFile) examples.add(enclosingKeys(page, yaml) + yaml);
                }
        }
        assertThat(examples).hasSizeGreaterThan(15);
        return examples;
    }

    /// Returns Carrel's settings, which are under the last key of Helm's values.
    private static String helmSettings(String values) {
        String[] parts = values.split("(?m)^settings:\\n");
        assertThat(parts).as("the values before and after `settings:`").hasSize(2);
        return parts[1].indent(-2);
    }

    /// Returns the lines that an indented example omits. Such an example is part of a provider or of an app.
    private static String enclosingKeys(Path page, String yaml) {
        int depth = (yaml.length() - yaml.stripLeading().length()) / 2;
        List<String> keys = page.getFileName().toString().startsWith("sign-in")
                ? List.of("sign-in:\n", "  providers:\n", "    uni:\n")
                : List.of("apps:\n", "  app:\n");
        return String.join("", keys.subList(0, depth));
    }
}
