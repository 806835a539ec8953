package org.carrel.base.mail;

import static org.carrel.domain.Require.require;

import org.carrel.domain.Excerpts;
import org.carrel.domain.user.MailAddress;

/// A plain-text email. Control characters are replaced with spaces, so that untrusted text such as a name cannot inject
/// a header.
/// @param subject a single line, which is truncated to 200 characters
/// @param text the body, of at most 100,000 characters
public record Mail(MailAddress to, String subject, String text) {
    private static final int MAX_SUBJECT_LENGTH = 200;
    private static final int MAX_TEXT_LENGTH = 100_000;

    public Mail {
        require(
                text.length() <= MAX_TEXT_LENGTH,
                "an email can have at most " + MAX_TEXT_LENGTH + " characters, not " + text.length());
        String line = subject.replaceAll("\\p{Cc}+", " ").strip();
        subject = Excerpts.of(line, MAX_SUBJECT_LENGTH);
        text = text.replaceAll("[\\p{Cc}&&[^\n\t]]", " ");
    }
}
