package org.carrel.feature.publishing.build;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Reads the language of a Jupyter notebook, which no manifest states. `render_notebook.py` reads the same fields.
final class NotebookLanguage {
    /// The first of these fields that has a value decides.
    private static final List<String> FIELDS =
            List.of("/metadata/kernelspec/language", "/metadata/language_info/name", "/metadata/kernelspec/name");

    private NotebookLanguage() {}

    /// Streams the file, because the metadata comes after the cells, whose stored outputs can be very large.
    static boolean isR(Path notebook) throws IOException {
        Map<String, String> values = new HashMap<>();
        try (var in = Files.newInputStream(notebook);
                JsonParser json = new JsonFactory().createParser(in)) {
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                String path = json.getParsingContext().pathAsPointer().toString();
                if (token == JsonToken.VALUE_STRING && FIELDS.contains(path)) values.put(path, json.getText());
                else if (FIELDS.stream().noneMatch(field -> field.startsWith(path + "/"))) json.skipChildren();
            }
        } catch (JsonProcessingException reportedByRendering) {
            return false;
        }
        return FIELDS.stream()
                .map(field -> values.getOrDefault(field, ""))
                .filter(value -> !value.isEmpty())
                .limit(1)
                .anyMatch(value -> value.equalsIgnoreCase("r") || value.equals("ir"));
    }
}
