package org.carrel.feature.publishing.metadata;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.ForeignFields;
import org.carrel.base.mail.Mail;
import org.carrel.domain.Excerpts;
import org.carrel.domain.Require;

/// Reads the fields of one email from a report's metadata. A value that cannot be used is left out, with a warning.
final class EmailReader {
    /// For all attachments and images together. Encoding adds a third, and most mail servers accept 20 MB.
    private static final int MAX_BYTES = 10 << 20;

    private static final int MAX_FILES = 100;
    private static final int MAX_HTML_LENGTH = 2_000_000;
    /// Leaves room for Carrel's link.
    private static final int MAX_TEXT_LENGTH = Mail.MAX_TEXT_LENGTH - 1000;

    private static final Pattern CONTENT_ID = Pattern.compile("[\\w.@+-]{1,200}");
    /// Matches a path that is absolute or hidden, leaves the output, or has a control character.
    private static final Pattern FORBIDDEN_PATH = Pattern.compile("^/|(^|/)\\.(?!/)|[\\p{Cc}\\p{Cs}]");

    private final JsonNode fields;
    private final String prefix;
    private final List<String> notes;
    private long bytes;
    private int files;

    /// @param prefix precedes the name of each field
    /// @param notes receives the warnings
    EmailReader(JsonNode fields, String prefix, List<String> notes) {
        this.fields = fields;
        this.prefix = prefix;
        this.notes = notes;
    }

    boolean isSuppressed() {
        return flag("suppress_scheduled").orElse(false);
    }

    boolean hasRecipients() {
        return !values("recipients").isEmpty();
    }

    ReportEmail read(Path output, String startPage) throws IOException {
        Optional<String> html = text("body_html", MAX_HTML_LENGTH);
        return new ReportEmail(
                false,
                text("subject", MAX_TEXT_LENGTH),
                text("body_text", MAX_TEXT_LENGTH),
                html,
                images(html.isPresent()),
                attachments(output, output.resolve(startPage)));
    }

    /// R does not distinguish a value from a list of one value, and Lua does not distinguish `[]` from `{}`.
    private List<JsonNode> values(String field) {
        JsonNode value = fields.path(prefix + field);
        if (value.isContainerNode()) return value.valueStream().toList();
        return value.isMissingNode() || value.isNull() ? List.of() : List.of(value);
    }

    private Optional<Boolean> flag(String field) {
        List<JsonNode> values = values(field);
        if (values.size() == 1 && values.getFirst().isBoolean())
            return Optional.of(values.getFirst().asBoolean());
        if (fields.has(prefix + field)) ignore(prefix + field, "It must be true or false.");
        return Optional.empty();
    }

    private Optional<String> text(String field, int maxLength) {
        List<JsonNode> lines = values(field);
        String text = lines.stream()
                .map(JsonNode::asText)
                .collect(Collectors.joining("\n"))
                .replace("\r\n", "\n");
        if (lines.stream().allMatch(JsonNode::isTextual) && text.length() <= maxLength)
            return Optional.of(text).filter(it -> !it.isBlank());
        ignore(prefix + field, "It must be text of at most " + maxLength + " characters.");
        return Optional.empty();
    }

    private List<Mail.Part> images(boolean hasHtml) {
        JsonNode byName = fields.path(prefix + "images");
        if (hasHtml && byName.isObject())
            return byName.propertyStream()
                    .flatMap(it -> image(it.getKey(), it.getValue()).stream())
                    .toList();
        if (!values("images").isEmpty()) ignore(prefix + "images", "Images need names and an HTML body.");
        return List.of();
    }

    private Optional<Mail.Part> image(String name, JsonNode value) {
        try {
            JsonNode encoded = value.isArray() ? value.path(0) : value;
            Require.require(encoded.isTextual() && CONTENT_ID.matcher(name).matches(), "invalid image");
            byte[] image = Base64.getMimeDecoder().decode(encoded.asText());
            return part(name, image.length, () -> new ByteArrayInputStream(image));
        } catch (IllegalArgumentException _) {
            ignore(name, "An image needs a name such as plot.png, and content in Base64.");
            return Optional.empty();
        }
    }

    private List<Mail.Part> attachments(Path output, Path startPage) throws IOException {
        Set<Path> wanted = new LinkedHashSet<>();
        if (flag("send_report_as_attachment").orElse(false)
                || !flag("suppress_report_attachment").orElse(true)) wanted.add(startPage);
        for (JsonNode name : values("attachments"))
            find(name.asText(), output, startPage)
                    .ifPresentOrElse(
                            wanted::add,
                            () -> ignore(name.asText(), "An attachment must be a file in the report's output."));
        List<Mail.Part> parts = new ArrayList<>();
        for (Path file : wanted)
            part(String.valueOf(file.getFileName()), Files.size(file), () -> Files.newInputStream(file))
                    .ifPresent(parts::add);
        return parts;
    }

    /// An unpacked output has no symbolic links, so the name alone decides whether the file is inside it.
    private static Optional<Path> find(String name, Path output, Path startPage) {
        if (FORBIDDEN_PATH.matcher(name).find()) return Optional.empty();
        return Stream.of(startPage.resolveSibling(name), output.resolve(name))
                .map(Path::normalize)
                .filter(Files::isRegularFile)
                .findFirst();
    }

    private Optional<Mail.Part> part(String name, long size, Mail.Source content) {
        if (files == MAX_FILES || bytes + size > MAX_BYTES) {
            ignore(name, "An email can have %d files with %d MiB in total.".formatted(MAX_FILES, MAX_BYTES >> 20));
            return Optional.empty();
        }
        files++;
        bytes += size;
        return Optional.of(new Mail.Part(name, content));
    }

    private void ignore(String name, String advice) {
        notes.add(new ForeignFields.Note(List.of(Excerpts.printable(name, 200)), true, advice)
                .line(ReportMetadata.SOURCE));
    }
}
