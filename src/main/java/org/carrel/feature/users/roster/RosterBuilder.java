package org.carrel.feature.users.roster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.auth.Account;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.Transliteration;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.UserProfile;
import org.carrel.feature.users.roster.Roster.Person;
import org.carrel.feature.users.roster.Roster.Skipped;
import org.carrel.feature.users.roster.Roster.UnreadableException;

/// Assigns a user name to each entry of a class list, and decides whether entries with the same user name are the same
/// person.
final class RosterBuilder {
    static final String CHOOSE_NAME = "add a \"user\" column to choose a different name";
    static final String TOO_MANY_GROUPS = "this user would be in more than " + RegisteredUser.MAX_GROUPS + " groups";
    private static final int MAX_NOTES = 5;
    /// Matches numbers that a spreadsheet has reformatted, such as `2.02612E+11` or `20261234.0`.
    private static final Pattern REFORMATTED_NUMBER = Pattern.compile("[0-9]+([.,][0-9]+)?[Ee]\\+[0-9]+|[0-9]+[.,]0+");

    private final Map<UserId, Person> people = new LinkedHashMap<>();
    private final Map<UserId, Entry> firstEntries = new HashMap<>();
    private final List<Skipped> skipped = new ArrayList<>();

    /// @param login the user name from the class list, or `""`
    /// @param details all cells of the row except the groups. If two rows have the same name but no login or email
    ///     address, these cells show whether the rows describe the same person
    record Entry(
            int line, String login, UserProfile profile, Set<String> groups, List<String> details, List<String> notes) {
        boolean hasOnlyName() {
            return login.isEmpty() && profile.email().isEmpty();
        }

        String userNameSource() {
            if (!login.isEmpty()) return login;
            if (!hasOnlyName())
                return profile.email().substring(0, profile.email().lastIndexOf('@'));
            boolean needsNumber = Transliteration.toAscii(profile.name()).isEmpty()
                    && !profile.number().isEmpty();
            return needsNumber ? profile.number() : profile.name();
        }
    }

    void add(Entry entry) {
        String source = entry.userNameSource();
        Optional<UserId> user = UserId.ofTyped(Transliteration.toAscii(source)).filter(it -> !Account.isReserved(it));
        if (REFORMATTED_NUMBER.matcher(source).matches())
            skip(
                    entry.line(),
                    RosterText.quoted(source)
                            + " is a number that a spreadsheet has reformatted; format the column as text");
        else if (user.isEmpty())
            skip(entry.line(), RosterText.quoted(source) + " cannot be used as a user name; " + CHOOSE_NAME);
        else add(user.get(), entry);
    }

    private void add(UserId user, Entry entry) {
        Entry first = firstEntries.getOrDefault(user, entry);
        Person person = combined(user, entry);
        boolean isNamesake = entry.hasOnlyName() && !entry.details().equals(first.details());
        if (isNamesake || entry.profile().contradicts(person.profile()))
            skip(
                    entry.line(),
                    user + " is already the user name of a different person on line " + first.line() + "; "
                            + CHOOSE_NAME);
        else if (person.groups().stream().anyMatch(Account.ADMIN_GROUP::equalsIgnoreCase))
            skip(
                    entry.line(),
                    "a class list cannot create administrators; add " + user + " to the admin group after the import");
        else if (person.groups().size() > RegisteredUser.MAX_GROUPS) skip(entry.line(), user + ": " + TOO_MANY_GROUPS);
        else {
            firstEntries.put(user, first);
            people.put(user, person);
        }
    }

    /// Merges the entry with earlier rows for the same user, because some lists have one row per group membership.
    private Person combined(UserId user, Entry entry) {
        Person before = people.get(user);
        boolean derived = entry.login().isEmpty();
        if (before == null)
            return new Person(
                    entry.line(), user, derived, entry.profile(), entry.groups(), Optional.empty(), entry.notes());
        Set<String> groups = new TreeSet<>(before.groups());
        groups.addAll(entry.groups());
        List<String> notes = Stream.of(
                        before.notes(), List.of("line " + entry.line() + " was read as the same person"), entry.notes())
                .flatMap(List::stream)
                .limit(MAX_NOTES)
                .toList();
        UserProfile profile = before.profile().or(entry.profile());
        return new Person(before.line(), user, before.derived(), profile, groups, Optional.empty(), notes);
    }

    void skip(int line, String reason) {
        skipped.add(new Skipped(line, reason));
    }

    static String invalidAddress(String text) {
        return RosterText.quoted(text) + " is not a valid email address";
    }

    Roster build(String guessedEncoding, int headerLine, List<Roster.Column> columns) throws UnreadableException {
        if (people.isEmpty() && skipped.isEmpty()) throw new UnreadableException("The file does not list any people.");
        if (people.size() > Roster.MAX_PEOPLE) throw Roster.tooMany();
        if (skipped.size() > Roster.MAX_PEOPLE)
            throw new UnreadableException("More than 10,000 entries cannot be imported. The first is on line "
                    + skipped.getFirst().line() + ": " + skipped.getFirst().why() + ".");
        return new Roster(List.copyOf(people.values()), List.copyOf(skipped), guessedEncoding, headerLine, columns);
    }
}
