package org.carrel.base.mail;

import static org.carrel.domain.Require.require;

import org.carrel.domain.user.MailAddress;

/// A message in plain text. What others wrote, such as names, stays text: control characters, which could begin
/// another header, become blanks.
/// @param subject one line of at most 200 characters; a longer one is cut
/// @param text    at most 100,000 characters
public record Mail(MailAddress to, String subject, String text) {
    private static final int SUBJECT_MOST = 200;
    private static final int TEXT_MOST = 100_000;

    public Mail {
        require(
                text.length() <= TEXT_MOST,
                "an email can have at most " + TEXT_MOST + " characters, not " + text.length());
        String line = subject.replaceAll("\\p{Cc}+", " ").strip();
        subject = line.length() > SUBJECT_MOST ? line.substring(0, SUBJECT_MOST) + "…" : line;
        text = text.replaceAll("[\\p{Cc}&&[^\n\t]]", " ");
    }
}
