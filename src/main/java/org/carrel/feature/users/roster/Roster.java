package org.carrel.feature.users.roster;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.carrel.auth.Account;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.file.UsersFileContent;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.UserProfile;

/// A parsed class list. The source can be a table from a spreadsheet or learning platform, a list of addresses, or a
/// users file.
/// @param people the people in line order, without duplicates
/// @param skipped the rows that create no user
/// @param guessedEncoding the encoding if it had to be guessed, otherwise `""`
/// @param headerLine the line number of the header row, or 0 if there is none
public record Roster(
        List<Person> people, List<Skipped> skipped, String guessedEncoding, int headerLine, List<Column> columns) {
    public static final int MAX_BYTES = 1 << 20;
    public static final int MAX_PEOPLE = 10_000;
    private static final int MAX_LINES = 50_000;
    private static final Pattern USERS_FILE = Pattern.compile("(?m)^[^:#\\s]{1,256}+:\\$(argon2id|2[aby])\\$");

    /// @param derived whether Carrel derived the user name from an address or a real name
    /// @param password the password hash, if the source is a users file
    /// @param notes warnings to show in the import preview
    public record Person(
            int line,
            UserId user,
            boolean derived,
            UserProfile profile,
            Set<String> groups,
            Optional<PasswordHash> password,
            List<String> notes) {}

    /// @param readAs the fields that are read from the column, or an empty list if the column is ignored
    public record Column(String title, List<RosterColumnHeading> readAs) {}

    /// @param why the reason, as a sentence without a final period
    public record Skipped(int line, String why) {}

    /// Thrown if a class list cannot be parsed. The message tells the user what to do.
    public static final class UnreadableException extends Exception {
        UnreadableException(String message) {
            super(message);
        }
    }

    public static Roster read(byte[] file) throws UnreadableException {
        if (file.length > MAX_BYTES)
            throw new UnreadableException(
                    "The file is larger than 1 MiB. Remove the columns that you do not need and try again.");
        RosterText decoded = RosterText.of(file);
        if (decoded.text()
                        .lines()
                        .filter(line -> line.chars().anyMatch(c -> c > ' ' && c != ',' && c != ';'))
                        .count()
                > MAX_LINES)
            throw new UnreadableException("The class list has more than 50,000 rows. Split it into smaller files.");
        if (USERS_FILE.matcher(decoded.text()).find()) return ofUsersFile(decoded.text());
        Optional<RosterTable> table = RosterTable.of(decoded.text());
        RosterBuilder people = new RosterBuilder();
        if (table.isEmpty()) {
            AddressList.read(decoded.text(), people);
            return people.build(decoded.guessedEncoding(), 0, List.of());
        }
        RosterHeader header = RosterHeader.of(table.get().header(), table.get().body());
        new RosterRows(header, people).read(table.get());
        return people.build(decoded.guessedEncoding(), header.row().line(), header.columns());
    }

    private static Roster ofUsersFile(String text) throws UnreadableException {
        UsersFileContent lines = UsersFileContent.parse(text);
        List<Person> people = lines.entries().values().stream()
                .map(it -> person(it.account(), it.hash()))
                .sorted((one, other) -> one.user().compareTo(other.user()))
                .toList();
        if (people.size() > MAX_PEOPLE) throw tooMany();
        List<Skipped> skipped = lines.faults().stream()
                .map(it -> new Skipped(it.line(), it.what()))
                .toList();
        return new Roster(people, skipped, "", 0, List.of());
    }

    private static Person person(Account account, PasswordHash hash) {
        return new Person(0, account.user(), false, UserProfile.NONE, account.groups(), Optional.of(hash), List.of());
    }

    static UnreadableException tooMany() {
        return new UnreadableException("The class list has more than 10,000 people. Split it into smaller files.");
    }
}
