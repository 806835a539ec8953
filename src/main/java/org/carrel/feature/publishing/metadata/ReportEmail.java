package org.carrel.feature.publishing.metadata;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.base.mail.Mail;
import org.carrel.domain.user.MailAddress;
import org.carrel.feature.publishing.runs.ReportLinks;

/// The email that a report wants its subscribers to get. Carrel supplies the parts that are empty.
///
/// @param isSuppressed whether no email is sent at all
public record ReportEmail(
        boolean isSuppressed,
        Optional<String> subject,
        Optional<String> text,
        Optional<String> html,
        List<Mail.Part> images,
        List<Mail.Part> attachments) {
    /// Only says that the report was updated.
    public static final ReportEmail STANDARD = withoutContent(false);

    public static final ReportEmail SUPPRESSED = withoutContent(true);

    private static final Pattern END_OF_BODY = Pattern.compile("(?i)(?=</body>)|\\z");

    private static ReportEmail withoutContent(boolean isSuppressed) {
        return new ReportEmail(
                isSuppressed, Optional.empty(), Optional.empty(), Optional.empty(), List.of(), List.of());
    }

    /// Every body gets a link with which the recipient can unsubscribe, unless the report has written that link.
    public Mail compose(MailAddress to, ReportLinks links) {
        String notice = "A report that you have subscribed to was updated:\n\n" + links.newestOutput();
        String plain =
                text.isEmpty() && html.isPresent() ? "" : withTextLink(text.orElse(notice), links.subscription());
        return new Mail(
                to,
                subject.orElse("Updated: " + links.app().names().displayName()),
                plain,
                html.map(body -> withHtmlLink(body, links.subscription())),
                images,
                attachments);
    }

    private static String withTextLink(String body, String link) {
        if (body.contains(link)) return body;
        return body.stripTrailing() + "\n\nTo see earlier outputs or to unsubscribe, open:\n\n" + link + "\n";
    }

    private static String withHtmlLink(String body, String link) {
        if (body.contains(link)) return body;
        String footer = "<p><a href=\"" + link + "\">Open the report or unsubscribe</a></p>";
        return END_OF_BODY.matcher(body).replaceFirst(Matcher.quoteReplacement(footer));
    }
}
