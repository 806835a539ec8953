package org.carrel.feature.publishing.build;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.base.file.AtomicFile;
import org.carrel.feature.publishing.service.PublishRefusal;

/// Removes the input of code cells from a page that nbconvert has rendered. The class names come from nbconvert's
/// templates `lab` and `classic`. Code is escaped in these pages, so it never looks like a tag.
final class NotebookPage {
    /// Longer text, such as an embedded picture, is copied in pieces.
    private static final int MAX_TOKEN_LENGTH = 8192;

    private static final Pattern DIV = Pattern.compile("<div[^>]*? class=\"([^\"]*)\"");

    interface HiddenInputLookup {
        /// @return empty if the publisher's choice is unavailable at the moment
        Optional<HiddenInput> find() throws PublishRefusal, InterruptedException;
    }

    private NotebookPage() {}

    /// Checks the page only once for each version, because any reader can request a missing file again and again. The
    /// marker is beside the page, so a page that is unpacked again is checked again.
    static boolean removeInputOnce(Path page, int version, HiddenInputLookup lookup)
            throws PublishRefusal, IOException, InterruptedException {
        Path marker = page.resolveSibling(".checked-" + version);
        if (Files.exists(marker)) return false;
        HiddenInput hidden = lookup.find()
                .orElseThrow(() -> new PublishRefusal(
                        503,
                        "could not check the notebook for hidden code, because no reachable server has its bundle;"
                                + " start the server that has it, or deploy the notebook again"));
        boolean isChanged = removeInput(page, hidden);
        try {
            // After a power failure, the marker must not exist beside the uncorrected page.
            AtomicFile.sync(page.resolveSibling("."));
            Files.createFile(marker);
        } catch (IOException _) {
            // Another request was faster, or the disk is full. The page is correct in both cases.
        }
        return isChanged;
    }

    /// Replaces the page in one step if it shows hidden code, and returns whether it did.
    static boolean removeInput(Path page, HiddenInput hidden) throws IOException {
        if (hidden == HiddenInput.NONE || !copy(page, hidden, Writer.nullWriter())) return false;
        Path next = Files.createTempFile(page.toAbsolutePath().getParent(), ".page", "");
        try {
            try (Writer out = Files.newBufferedWriter(next, StandardCharsets.ISO_8859_1)) {
                copy(page, hidden, out);
            }
            Files.setPosixFilePermissions(next, Files.getPosixFilePermissions(page));
            AtomicFile.sync(next);
            Files.move(next, page, StandardCopyOption.ATOMIC_MOVE);
            return true;
        } finally {
            Files.deleteIfExists(next);
        }
    }

    /// Returns whether anything was left out. ISO 8859-1 preserves every byte.
    private static boolean copy(Path page, HiddenInput hidden, Writer out) throws IOException {
        boolean isChanged = false;
        try (Reader in = Files.newBufferedReader(page, StandardCharsets.ISO_8859_1)) {
            List<String> previous = List.of();
            for (String token = next(in); !token.isEmpty(); token = next(in)) {
                Matcher div = DIV.matcher(token);
                List<String> classes = div.find() ? List.of(div.group(1).split(" ")) : List.of();
                if (isHiddenCell(previous, hidden)
                        && (classes.contains("jp-Cell-inputWrapper") || classes.contains("input"))) {
                    skipDiv(in);
                    isChanged = true;
                } else out.write(token);
                previous = classes;
            }
        }
        return isChanged;
    }

    private static boolean isHiddenCell(List<String> classes, HiddenInput hidden) {
        return (classes.contains("jp-CodeCell") || classes.contains("code_cell"))
                && (hidden == HiddenInput.ALL || classes.contains("celltag_hide_input"));
    }

    private static void skipDiv(Reader in) throws IOException {
        int depth = 1;
        while (depth > 0) {
            String token = next(in);
            if (token.contains("<div")) depth++;
            else if (token.isEmpty() || token.endsWith("</div>")) depth--;
        }
    }

    /// Reads up to the end of the next tag. Returns an empty string at the end of the page.
    private static String next(Reader in) throws IOException {
        StringBuilder token = new StringBuilder();
        for (int c = in.read(); c >= 0; c = in.read()) {
            token.append((char) c);
            if (c == '>' || token.length() == MAX_TOKEN_LENGTH) break;
        }
        return token.toString();
    }
}
