package org.carrel.auth.roster;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.auth.Account;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.file.UserLines;
import org.carrel.auth.roster.RosterTable.Row;
import org.carrel.domain.user.MailAddress;
import org.carrel.domain.user.Transliteration;
import org.carrel.domain.user.UserId;

/// The people of a class list: a table of any spreadsheet or learning platform, addresses one a line, or a users file.
/// @param people  in the order of the lines, each user once
/// @param skipped lines that make nobody
/// @param guessed the encoding, where it isn't sure; else `""`
public record Roster(List<Person> people, List<Skipped> skipped, String guessed) {
    public static final int BYTES_MOST = 1 << 20;
    public static final int PEOPLE_MOST = 10_000;
    private static final Pattern USERS_FILE = Pattern.compile("(?m)^[^:#\\s]+:\\$(argon2id|2[aby])\\$");
    private static final Pattern ADDRESS = Pattern.compile("([^\\s<>@,;]+)@[^\\s<>@,;]+\\.[^\\s<>@,;]+");
    private static final Pattern GROUP = Pattern.compile("[a-zA-Z0-9_][a-zA-Z0-9_.@-]{0,63}");

    /// @param name  as it stands there, first name first; may be `""`
    /// @param mail  may be `""`
    /// @param password of a users file
    public record Person(
            int line, UserId user, String name, String mail, Set<String> groups, Optional<PasswordHash> password) {}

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
        if (USERS_FILE.matcher(letters.text()).find()) return ofUsersFile(letters.text());
        RosterTable table = RosterTable.of(letters.text());
        Gathering people = new Gathering();
        if (table.columns().isEmpty()) plain(letters.text(), people);
        else for (Row row : table.rows()) if (!row.isBlank()) people.add(row, table.columns());
        return people.roster(letters.guessed());
    }

    private static Roster ofUsersFile(String text) throws UnreadableException {
        UserLines lines = UserLines.parse(text);
        List<Person> people = lines.entries().values().stream()
                .map(it ->
                        new Person(0, it.account().user(), "", "", it.account().groups(), Optional.of(it.hash())))
                .sorted((one, other) -> one.user().compareTo(other.user()))
                .toList();
        if (people.size() > PEOPLE_MOST) throw tooMany();
        return new Roster(
                people,
                lines.faults().stream()
                        .map(it -> new Skipped(it.line(), it.what()))
                        .toList(),
                "");
    }

    /// Addresses or user names, one a line, as they are copied out of a mail: `Ada Müller <ada@lab.example>`.
    private static void plain(String text, Gathering people) throws UnreadableException {
        int line = 0;
        for (String each : (Iterable<String>) text.lines()::iterator) {
            line++;
            String entry = each.strip().replaceAll("[,;]$", "");
            if (entry.isEmpty()) continue;
            Matcher address = ADDRESS.matcher(entry);
            if (address.find()) people.add(line, address.group(1), "", address.group(), Set.of());
            else if (UserId.isWellFormed(entry)) people.add(line, entry, "", "", Set.of());
            else
                throw new UnreadableException("The class list has no header row. Add a first row such as"
                        + " \"name;e-mail;group\". To choose the user names, include a \"user\" column.");
        }
    }

    private static UnreadableException tooMany() {
        return new UnreadableException("The class list has more than 10,000 people. Split it into smaller files.");
    }

    /// Those found so far, by name.
    private static final class Gathering {
        private final Map<UserId, Person> people = new LinkedHashMap<>();
        private final List<Skipped> skipped = new ArrayList<>();

        void add(Row row, Map<RosterColumn, Integer> columns) throws UnreadableException {
            String mail = cell(row, columns, RosterColumn.MAIL);
            String name = name(row, columns);
            boolean hasAddress = MailAddress.isWellFormed(mail);
            String called = Stream.of(
                            cell(row, columns, RosterColumn.USER),
                            hasAddress ? mail.substring(0, mail.lastIndexOf('@')) : "",
                            name)
                    .filter(it -> !it.isEmpty())
                    .findFirst()
                    .orElse("");
            if (!mail.isEmpty() && !hasAddress) skip(row.line(), "\"" + mail + "\" is not a valid email address");
            else if (called.isEmpty()) skip(row.line(), "the row has no name or email address");
            else add(row.line(), called, name, mail, groups(row, columns));
        }

        void add(int line, String called, String name, String mail, Set<String> groups) throws UnreadableException {
            Optional<UserId> user = UserId.ofClient(Transliteration.latin(called));
            if (user.isEmpty() || Account.isReserved(user.get())) {
                skip(
                        line,
                        "\"" + called
                                + "\" cannot be used as a user name; add a \"user\" column to choose a different name");
                return;
            }
            Person before = people.get(user.get());
            if (before != null && !(before.name().equals(name) && before.mail().equalsIgnoreCase(mail))) {
                skip(
                        line,
                        user.get() + " is already the user name of a different person on line " + before.line()
                                + "; add a \"user\" column to choose a different name");
                return;
            }
            // a list may have a line for each group somebody is in
            Set<String> all = new TreeSet<>(groups);
            if (before != null) all.addAll(before.groups());
            if (all.contains(Account.ADMIN_GROUP)) {
                skip(
                        line,
                        "a class list cannot create administrators; add " + user.get()
                                + " to the admin group after the import");
                return;
            }
            int first = before == null ? line : before.line();
            people.put(user.get(), new Person(first, user.get(), name, mail, all, Optional.empty()));
            if (people.size() > PEOPLE_MOST) throw tooMany();
        }

        private void skip(int line, String why) {
            skipped.add(new Skipped(line, why));
        }

        Roster roster(String guessed) throws UnreadableException {
            if (people.isEmpty() && skipped.isEmpty())
                throw new UnreadableException("The file does not list any people.");
            return new Roster(List.copyOf(people.values()), List.copyOf(skipped), guessed);
        }

        private static String cell(Row row, Map<RosterColumn, Integer> columns, RosterColumn column) {
            Integer at = columns.get(column);
            return at == null ? "" : row.cell(at).orElse("");
        }

        /// `Müller, Ada` is Ada Müller.
        private static String name(Row row, Map<RosterColumn, Integer> columns) {
            String whole = cell(row, columns, RosterColumn.NAME);
            String[] turned = whole.split(",", -1);
            if (turned.length == 2) return (turned[1].strip() + " " + turned[0].strip()).strip();
            if (!whole.isEmpty()) return whole;
            return (cell(row, columns, RosterColumn.FIRST_NAME) + " " + cell(row, columns, RosterColumn.LAST_NAME))
                    .strip();
        }

        /// `Gruppe 3, Übung` is `gruppe-3` and `uebung`; what can be a group as it stands is one.
        private static Set<String> groups(Row row, Map<RosterColumn, Integer> columns) {
            Set<String> groups = new LinkedHashSet<>();
            for (String each : cell(row, columns, RosterColumn.GROUPS).split("[,;|]")) {
                String group = GROUP.matcher(each.strip()).matches() ? each.strip() : Transliteration.latin(each);
                if (!group.isEmpty()) groups.add(group);
            }
            return groups;
        }
    }
}
