package org.carrel.base.mail;

import static org.carrel.domain.Require.require;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.Excerpts;
import org.carrel.domain.user.MailAddress;

/// An email. Control characters are replaced with spaces, so that untrusted text such as a name cannot inject
/// a header.
/// @param subject a single line, which is truncated to 200 characters
/// @param text the body, of at most 100,000 characters
/// @param html the body as HTML. The text is then an alternative to it, and is left out if it is empty
/// @param images the images to which the HTML refers as `cid:NAME`
public record Mail(
        MailAddress to, String subject, String text, Optional<String> html, List<Part> images, List<Part> attachments) {
    private static final int MAX_SUBJECT_LENGTH = 200;
    public static final int MAX_TEXT_LENGTH = 100_000;

    /// A file in an email. Its name determines its media type.
    public record Part(String name, Source content) {
        public Part {
            name = name.replaceAll("\\p{Cc}", " ");
        }
    }

    /// Can be opened several times.
    public interface Source {
        InputStream open() throws IOException;
    }

    public Mail {
        require(
                text.length() <= MAX_TEXT_LENGTH,
                "an email can have at most " + MAX_TEXT_LENGTH + " characters, not " + text.length());
        String line = subject.replaceAll("\\p{Cc}+", " ").strip();
        subject = Excerpts.of(line, MAX_SUBJECT_LENGTH);
        text = text.replaceAll("[\\p{Cc}&&[^\n\t]]", " ");
    }

    /// Creates a plain-text email.
    public Mail(MailAddress to, String subject, String text) {
        this(to, subject, text, Optional.empty(), List.of(), List.of());
    }
}
