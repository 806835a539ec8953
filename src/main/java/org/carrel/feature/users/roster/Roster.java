package org.carrel.feature.users.roster;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.file.UserLines;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.UserProfile;

/// The people of a class list: a table of any spreadsheet or learning platform, addresses one a line, or a users file.
/// @param people  in the order of the lines, each user once
/// @param skipped the rows that create no user
/// @param guessed the encoding, if it had to be guessed; otherwise `""`
/// @param headerLine 0 if the file has no header row
public record Roster(List<Person> people, List<Skipped> skipped, String guessed, int headerLine, List<Column> columns) {
    public static final int BYTES_MOST = 1 << 20;
    public static final int PEOPLE_MOST = 10_000;
    private static final int MAX_LINES = 50_000;
    private static final Pattern USERS_FILE = Pattern.compile("(?m)^[^:#\\s]{1,256}+:\\$(argon2id|2[aby])\\$");

    /// @param derived  whether Carrel made up the user name from an address or a name
    /// @param password from a users file
    /// @param notes    what the reader of the preview should check
    public record Person(
            int line,
            UserId user,
            boolean derived,
            UserProfile profile,
            Set<String> groups,
            Optional<PasswordHash> password,
            List<String> notes) {}

    /// @param readAs empty if the column is ignored
    public record Column(String title, List<RosterColumn> readAs) {}

    /// @param why a sentence without its full stop
    public record Skipped(int line, String why) {}

    /// The message is for who chose the file, and says what to do.
    public static final class UnreadableException extends Exception {
        UnreadableException(String sentence) {
            super(sentence);
        }
    }

    public static Roster read(byte[] file) throws UnreadableException {
        if (file.length > BYTES_MOST)
            throw new UnreadableException(
                    "The file is larger than 1 MiB. Remove the columns that you do not need and try again.");
        RosterText letters = RosterText.of(file);
        if (letters.text()
                        .lines()
                        .filter(line -> line.chars().anyMatch(c -> c > ' ' && c != ',' && c != ';'))
                        .count()
                > MAX_LINES)
            throw new UnreadableException("The class list has more than 50,000 rows. Split it into smaller files.");
        if (USERS_FILE.matcher(letters.text()).find()) return ofUsersFile(letters.text());
        Optional<RosterTable> table = RosterTable.of(letters.text());
        RosterBuilder people = new RosterBuilder();
        if (table.isEmpty()) {
            AddressList.read(letters.text(), people);
            return people.build(letters.guessed(), 0, List.of());
        }
        RosterHeader header = RosterHeader.of(table.get().header(), table.get().body());
        new RosterRows(header, people).read(table.get());
        return people.build(letters.guessed(), header.row().line(), header.columns());
    }

    private static Roster ofUsersFile(String text) throws UnreadableException {
        UserLines lines = UserLines.parse(text);
        List<Person> people = lines.entries().values().stream()
                .map(it -> new Person(
                        0,
                        it.account().user(),
                        false,
                        UserProfile.NONE,
                        it.account().groups(),
                        Optional.of(it.hash()),
                        List.of()))
                .sorted((one, other) -> one.user().compareTo(other.user()))
                .toList();
        if (people.size() > PEOPLE_MOST) throw tooMany();
        return new Roster(
                people,
                lines.faults().stream()
                        .map(it -> new Skipped(it.line(), it.what()))
                        .toList(),
                "",
                0,
                List.of());
    }

    static UnreadableException tooMany() {
        return new UnreadableException("The class list has more than 10,000 people. Split it into smaller files.");
    }
}
