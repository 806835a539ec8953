package org.carrel.feature.users.roster;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.domain.user.MailAddress;
import org.carrel.domain.user.UserProfile;
import org.carrel.feature.users.roster.RosterTable.Row;

/// Reads the people from the rows of a class list. Skips the totals, headings and test accounts that learning platforms
/// include in their exports.
record RosterRows(RosterHeader header, RosterBuilder people) {
    private static final Pattern SUMMARY = Pattern.compile(
            "(?i)((grand |sub)?totals?|sum|count|(class |overall )?average|mean|median|points( possible)?|date"
                    + "|summe|gesamt|anzahl|durchschnitt|mittelwert|moyenne|somme|promedio)([: ][: 0-9]*)?");
    /// Canvas gives its test student a random login.
    private static final Pattern RANDOM_LOGIN = Pattern.compile("[0-9a-f]{20,}");

    void read(RosterTable table) {
        for (Row row : table.above())
            if (row.text().contains("@")
                    || row.nonEmptyCells().size()
                            >= header.row().nonEmptyCells().size())
                people.skip(row.line(), RosterText.quoted(row.text()) + " is above the header row");
        table.body().forEach(this::read);
    }

    private void read(Row row) {
        String login = header.cell(row, RosterColumnHeading.USER);
        String email = AddressList.unwrapped(header.cell(row, RosterColumnHeading.EMAIL));
        String number = header.cell(row, RosterColumnHeading.NUMBER);
        String name = name(row);
        if (!Stream.of(login, email, number, name).allMatch(UserProfile::fits)) {
            people.skip(
                    row.line(), "a name, address or number is longer than " + UserProfile.MAX_LENGTH + " characters");
            return;
        }
        UserProfile profile = new UserProfile(name, email, number);
        Optional<String> skipReason = skipReason(row, login, profile);
        if (skipReason.isPresent()) {
            people.skip(row.line(), skipReason.get());
            return;
        }
        RosterGroups groups = RosterGroups.of(header.positionsOf(RosterColumnHeading.GROUPS).stream()
                .map(row::cell)
                .toList());
        people.add(
                new RosterBuilder.Entry(row.line(), login, profile, groups.names(), details(row), notes(row, groups)));
    }

    private Optional<String> skipReason(Row row, String login, UserProfile profile) {
        String text = RosterText.quoted(row.text());
        if (isHeader(row)) return Optional.of("the row is another header row");
        if (isTestAccount(login, profile.name())) return Optional.of(text + " is the learning platform's test student");
        if (MailAddress.isWellFormed(profile.email())) return Optional.empty();
        if (!profile.email().isEmpty()) return Optional.of(RosterBuilder.invalidAddress(profile.email()));
        if (login.isEmpty() && profile.equals(UserProfile.NONE))
            return Optional.of("the row has no name or email address");
        if (login.isEmpty() && header.has(RosterColumnHeading.EMAIL))
            return Optional.of(text + " has no email address");
        if (login.isEmpty() && header.has(RosterColumnHeading.USER)) return Optional.of(text + " has no user name");
        return isHeadingOrTotal(row, login, profile)
                ? Optional.of(text + " looks like a heading or a total, not a person")
                : Optional.empty();
    }

    private boolean isHeader(Row row) {
        return !header.positions().isEmpty()
                && header.positions().values().stream()
                        .map(List::getFirst)
                        .allMatch(
                                at -> row.cell(at).equalsIgnoreCase(header.row().cell(at))
                                        || header.positions().size() > 1
                                                && RosterColumnHeading.fromTitle(row.cell(at))
                                                        .isPresent());
    }

    private static boolean isTestAccount(String login, String name) {
        return login.endsWith("_previewuser") // Blackboard uses this suffix.
                || RANDOM_LOGIN.matcher(login).matches()
                        && name.toLowerCase(Locale.ROOT).contains("test");
    }

    private boolean isHeadingOrTotal(Row row, String login, UserProfile profile) {
        String label = Stream.of(login, profile.name())
                .filter(it -> !it.isEmpty())
                .findFirst()
                .orElse(profile.number());
        boolean hasName = profile.name().chars().anyMatch(Character::isLetter);
        if (!login.isEmpty() && hasName)
            return login.matches("[0-9]+") && SUMMARY.matcher(profile.name()).matches();
        if (SUMMARY.matcher(label).matches() || label.endsWith(":")) return true;
        if (login.isEmpty() && !profile.name().isEmpty())
            return profile.number().isEmpty() && label.matches("(.* )?[0-9][^ ]*( .*)?");
        return label.contains(" ")
                && row.nonEmptyCells().size() == 1
                && header.positions().size() > 1;
    }

    private String name(Row row) {
        String whole = header.cell(row, RosterColumnHeading.NAME);
        if (!whole.isEmpty()) return RosterText.firstNameFirst(whole);
        return (header.cell(row, RosterColumnHeading.FIRST_NAME) + " "
                        + header.cell(row, RosterColumnHeading.LAST_NAME))
                .strip();
    }

    private List<String> details(Row row) {
        return IntStream.range(0, row.cells().size())
                .filter(at -> !header.positionsOf(RosterColumnHeading.GROUPS).contains(at))
                .mapToObj(row::cell)
                .filter(cell -> !cell.isEmpty())
                .toList();
    }

    private List<String> notes(Row row, RosterGroups groups) {
        List<String> notes = new ArrayList<>();
        String surplus = row.cells().stream()
                .skip(header.row().cells().size())
                .collect(Collectors.joining(" "))
                .strip();
        if (!surplus.isEmpty()) notes.add(RosterText.quoted(surplus) + " is ignored because its column has no header");
        if (row.mayHideRows())
            notes.add("a quoted cell spans several lines; check that it does not contain other people");
        if (!groups.unusable().isEmpty())
            notes.add(RosterText.quoted(String.join(", ", groups.unusable()))
                    + " cannot be used as a group name and is ignored");
        return notes;
    }
}
