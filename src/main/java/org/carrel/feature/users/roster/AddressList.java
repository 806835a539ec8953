package org.carrel.feature.users.roster;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.domain.user.MailAddress;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.UserProfile;
import org.carrel.feature.users.roster.Roster.UnreadableException;

/// Parses a class list that has no header row. The list has either one user name per line, or addresses copied from a
/// mail program, such as `Müller, Ada <ada@uni.example>; kim@uni.example`.
final class AddressList {
    /// The quantifier is possessive, so that matching a long line takes linear time.
    private static final Pattern WORD = Pattern.compile("[^ <>(),;:|]++");
    private static final Pattern WRAPPED = Pattern.compile("[^<>@]*+<([^<>]++)>|mailto:(.++)");
    private static final String PUNCTUATION = " <>,;:|'";

    private AddressList() {}

    static void read(String text, RosterBuilder people) throws UnreadableException {
        List<String> lines = text.lines().map(RosterText::cleaned).toList();
        boolean mayBeHeading = lines.stream().anyMatch(AddressList::hasAddress);
        for (int i = 0; i < lines.size(); i++) {
            String entry = trimmed(lines.get(i));
            if (entry.isEmpty()) continue;
            if (hasAddress(entry)) readAddresses(i + 1, lines.get(i), people);
            else if (UserId.ofTyped(entry).isEmpty())
                throw new UnreadableException("The class list has no header row, and line " + (i + 1)
                        + " is not an email address or a user name. Add a first row such as"
                        + " \"name;e-mail;group\". To choose the user names, include a \"user\" column.");
            else if (mayBeHeading)
                people.skip(i + 1, RosterText.quoted(entry) + " looks like the heading of the addresses");
            else people.add(entry(i + 1, entry, UserProfile.NONE));
            mayBeHeading = false;
        }
    }

    /// Extracts the address from `Ada <ada@uni.example>` or `mailto:ada@uni.example`. Any other text is returned
    /// unchanged.
    static String unwrapped(String cell) {
        Matcher wrapped = WRAPPED.matcher(cell);
        return wrapped.matches() ? Objects.requireNonNullElse(wrapped.group(1), wrapped.group(2)) : cell;
    }

    private static boolean hasAddress(String line) {
        return line.contains("@") && line.lastIndexOf('.') > line.indexOf('@');
    }

    private static void readAddresses(int line, String text, RosterBuilder people) {
        int end = 0;
        for (Matcher word = WORD.matcher(text); word.find(); ) {
            if (!word.group().contains("@")) continue;
            String before = text.substring(end, word.start());
            int nameStart = before.endsWith("<") ? before.lastIndexOf(';') + 1 : before.length();
            skipText(line, before.substring(0, nameStart), people);
            add(line, RosterText.firstNameFirst(trimmed(before.substring(nameStart))), trimmed(word.group()), people);
            end = word.end();
        }
        skipText(line, text.substring(end), people);
    }

    private static void add(int line, String name, String address, RosterBuilder people) {
        if (!MailAddress.isWellFormed(address)) people.skip(line, RosterBuilder.invalidAddress(address));
        else people.add(entry(line, "", new UserProfile(RosterText.shortened(name), address, "")));
    }

    /// Reports the text between two email addresses as a skipped entry. The text may name a person whose address is
    /// missing or mistyped.
    private static void skipText(int line, String text, RosterBuilder people) {
        String rest = trimmed(text);
        if (rest.chars().anyMatch(Character::isLetterOrDigit))
            people.skip(line, RosterBuilder.invalidAddress(rest) + "; to import names and groups, add a header row");
    }

    private static RosterBuilder.Entry entry(int line, String login, UserProfile profile) {
        return new RosterBuilder.Entry(line, login, profile, Set.of(), List.of(), List.of());
    }

    private static String trimmed(String text) {
        int from = 0;
        int to = text.length();
        while (from < to && PUNCTUATION.indexOf(text.charAt(from)) >= 0) from++;
        while (from < to && PUNCTUATION.indexOf(text.charAt(to - 1)) >= 0) to--;
        return text.substring(from, to);
    }
}
