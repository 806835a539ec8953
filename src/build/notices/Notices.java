import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The text of `THIRD-PARTY-NOTICES.txt`: an entry for each library, and then each distinct license or notice once.
final class Notices {
    private final Map<String, String> standardTexts = new HashMap<>();
    private final List<String> texts = new ArrayList<>();
    private final StringBuilder entries = new StringBuilder();
    private final List<Attribution> attributions;
    private final List<Attribution> unused;

    Notices(JsonNode bom, List<Attribution> attributions) {
        this.attributions = attributions;
        unused = new ArrayList<>(attributions);
        for (JsonNode license : bom.findValues("license")) {
            if (!license.has("text")) continue;
            byte[] text = Base64.getDecoder().decode(license.at("/text/content").asText());
            standardTexts.put(license.path("id").asText(), new String(text, UTF_8));
        }
    }

    void add(String file, JsonNode library, Jar jar) {
        entries.append("\n" + file + "\n");
        line("Package", library.path("purl").asText());
        line("Publisher", library.path("publisher").asText());
        for (JsonNode reference : library.path("externalReferences"))
            if (reference.path("type").asText().equals("vcs")) line("Source", reference.path("url").asText());
        // The files in a jar take precedence. The Maven plugin has no usable text of the GPL with Classpath Exception.
        addLicenses("", library, jar.legalFiles().isEmpty());
        jar.legalFiles().forEach((name, text) -> line("File", name + cite(text)));
        addAttributions("", library);
        for (JsonNode part : library.path("components")) {
            line("Contains", part.path("name").asText() + " " + part.path("version").asText());
            addLicenses("  ", part, true);
            addAttributions("  ", part);
        }
    }

    String text() {
        StringBuilder all = new StringBuilder(entries);
        for (int i = 0; i < texts.size(); i++)
            all.append("\n[" + (i + 1) + "] " + "=".repeat(100) + "\n\n" + texts.get(i) + "\n");
        return all.toString();
    }

    List<String> unusedPatterns() {
        return unused.stream().map(Attribution::namePattern).toList();
    }

    private void addAttributions(String indent, JsonNode component) {
        for (Attribution attribution : attributions) {
            if (!component.path("name").asText().matches(attribution.namePattern())) continue;
            line(indent + "Notice", cite(attribution.text()));
            unused.remove(attribution);
        }
    }

    private void addLicenses(String indent, JsonNode component, boolean withStandardText) {
        line(indent + "Copyright", component.path("copyright").asText());
        for (JsonNode choice : component.path("licenses")) {
            String id = choice.at("/license/id").asText();
            String name = choice.at("/license/name").asText(choice.path("expression").asText());
            if (!id.isEmpty()) name = withStandardText ? id + cite(standardText(id)) : id;
            line(indent + "License", name);
        }
    }

    private String standardText(String id) {
        Inventory.require(standardTexts.containsKey(id), "no library has the license text of " + id);
        return standardTexts.get(id);
    }

    private void line(String label, String value) {
        if (!value.isBlank()) entries.append("  " + label + ": " + value.strip() + "\n");
    }

    private String cite(String text) {
        String normalized = text.replace("\r", "").strip();
        if (!texts.contains(normalized)) texts.add(normalized);
        return " [" + (texts.indexOf(normalized) + 1) + "]";
    }
}
