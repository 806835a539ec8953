package org.carrel.feature.publishing.metadata;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.ForeignFields;

/// The output metadata of a rendered report, in the two forms that Posit Connect defines (ADR 116). blastula writes
/// fields such as `rsc_email_subject`. Quarto also writes a list `emails`, whose fields have no prefix.
///
/// @param notes lines for the log about everything that is not honored
public record ReportMetadata(ReportEmail email, List<String> notes) {
    /// The rendering scripts save the metadata under this name in the output.
    public static final String FILE = ".metadata.json";

    static final String SOURCE = "the report's metadata";

    private static final String PREFIX = "rsc_email_";
    private static final int MAX_BYTES = 8 << 20;
    /// Many small values need far more memory as a tree than as text.
    private static final int MAX_TOKENS = 100_000;

    private static final int MAX_NOTES = 40;

    private static final ObjectMapper PARSER = new ObjectMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxDocumentLength(MAX_BYTES)
                    .maxTokenCount(MAX_TOKENS)
                    .build())
            .build());

    private static final ForeignFields FIELDS = ForeignFields.honoring(
            "rsc_email_subject",
            "rsc_email_body_text",
            "rsc_email_body_html",
            "rsc_email_images",
            "rsc_email_attachments",
            "rsc_email_suppress_scheduled",
            "rsc_email_suppress_report_attachment",
            "rsc_email_version",
            "rsc_output_files");

    private static final ForeignFields LISTED_FIELDS = ForeignFields.honoring(
            "email_id",
            "subject",
            "body_text",
            "body_html",
            "images",
            "attachments",
            "suppress_scheduled",
            "send_report_as_attachment",
            "recipients");

    /// Invalid metadata results in notes and not in an exception, because the report itself is still useful.
    ///
    /// @param output the directory with the rendered files
    public static ReportMetadata read(Path output, String startPage) throws IOException {
        Path file = output.resolve(FILE);
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
            return new ReportMetadata(ReportEmail.STANDARD, List.of());
        JsonNode root;
        try {
            root = PARSER.readTree(file.toFile());
        } catch (JsonProcessingException | CharConversionException _) {
            return unreadable();
        }
        if (!root.isObject() && !(root.isArray() && root.isEmpty())) return unreadable();
        List<String> notes = new ArrayList<>();
        // Fields with other names are the author's own data.
        review(FIELDS, root, "rsc_", notes);
        Optional<EmailReader> reader =
                root.has("rsc_email_version") && root.path("emails").isArray()
                        ? choose(root.get("emails"), notes)
                        : Optional.of(new EmailReader(root, PREFIX, notes)).filter(it -> !it.isSuppressed());
        ReportEmail email =
                reader.isEmpty() ? ReportEmail.SUPPRESSED : reader.get().read(output, startPage);
        if (email.isSuppressed()) notes.add("The report sends no email about this output.");
        return new ReportMetadata(
                email, notes.stream().distinct().limit(MAX_NOTES).toList());
    }

    private static ReportMetadata unreadable() {
        return new ReportMetadata(
                ReportEmail.STANDARD,
                List.of(("Warning: Carrel ignores %s, which must be a JSON object of at most %d MiB and %d tokens."
                                + " Subscribers get the standard email, even if the report suppresses it.")
                        .formatted(SOURCE, MAX_BYTES >> 20, MAX_TOKENS)));
    }

    /// Returns the first email that is meant for all subscribers and is not suppressed.
    private static Optional<EmailReader> choose(JsonNode emails, List<String> notes) {
        List<EmailReader> wanted = new ArrayList<>();
        for (JsonNode email : emails) {
            review(LISTED_FIELDS, email, "", notes);
            EmailReader reader = new EmailReader(email, "", notes);
            if (reader.hasRecipients())
                notes.add("Warning: Carrel does not send an email that has `recipients`. Remove them to send"
                        + " the email to all subscribers.");
            else if (!reader.isSuppressed()) wanted.add(reader);
        }
        if (wanted.size() > 1)
            notes.add("Warning: Carrel sends only the first of the report's " + wanted.size() + " `emails`.");
        return wanted.stream().findFirst();
    }

    private static void review(ForeignFields known, JsonNode object, String prefix, List<String> notes) {
        List<String> names = object.propertyStream()
                .map(Map.Entry::getKey)
                .filter(name -> name.startsWith(prefix))
                .toList();
        known.review(names).forEach(note -> notes.add(note.line(SOURCE)));
    }
}
