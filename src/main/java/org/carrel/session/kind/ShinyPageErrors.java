package org.carrel.session.kind;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.domain.session.PageError;

/// Finds crashed pages in the log of a Shiny session. An error in a Shiny observer disconnects the browser page, but
/// the R process keeps running.
public final class ShinyPageErrors {
    private static final Pattern PAGE_ENDED = Pattern.compile("carrel link: page \\S{1,100} ended: (.*)");
    private static final String ERROR = "error: ";
    private static final String CLOSED_BY_APP = "the app closed the session";
    private static final String WARNING = "Warning: ";

    private ShinyPageErrors() {}

    public static Optional<PageError> lastIn(List<String> lines, Instant now) {
        Optional<PageError> last = Optional.empty();
        String warning = "";
        boolean followsWarning = false;
        for (String line : lines) {
            Matcher ended = PAGE_ENDED.matcher(line);
            if (ended.find()) {
                String reason = ended.group(1);
                if (reason.startsWith(ERROR)) last = Optional.of(error(reason.substring(ERROR.length()), line, now));
                // If the error is hidden from the user, only Shiny's own warning and stack trace show it.
                else if (reason.equals(CLOSED_BY_APP) && followsWarning) last = Optional.of(error(warning, line, now));
                warning = "";
            }
            boolean isWarning = line.startsWith(WARNING + "Error");
            if (isWarning) warning = line.substring(WARNING.length());
            followsWarning = isWarning || !warning.isEmpty() && line.startsWith(" ");
        }
        return last;
    }

    private static PageError error(String message, String line, Instant now) {
        return new PageError(
                now,
                now,
                message.substring(0, Math.min(message.length(), PageError.MAX_MESSAGE_LENGTH)),
                line.hashCode());
    }
}
