package org.carrel.feature.users.roster;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.domain.user.MailAddress;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.feature.users.roster.RosterTable.Row;

/// Maps the columns of a class list to column types.
/// @param positions the column indexes for each type. Only `GROUPS` and `LAST_NAME` can have several
record RosterHeader(Row row, Map<RosterColumnHeading, List<Integer>> positions) {
    /// Matches the titles of columns that hold the email address of someone other than the student, such as a
    /// parent. The student's invitation must not go to that address.
    private static final Pattern OTHER_PERSON = Pattern.compile(
            "(?i)parent|guardian|instructor|teacher|lecturer|advis[eo]r|supervisor|tutor|eltern|dozent|betreuer|enseignant");
    /// Dutch lists have a separate column for the first part of a last name, such as "van der".
    private static final Pattern LAST_NAME_PREFIX = Pattern.compile("(?i)(tussen|voor)voegsels?");

    /// Returns the number of distinct column types whose titles appear in the row, or 0 if the row cannot be a
    /// header.
    static int score(Row row) {
        if (row.hasAddress()) return 0;
        Set<RosterColumnHeading> known = byTitle(row).keySet();
        return known.equals(Set.of(RosterColumnHeading.GROUPS)) ? 0 : known.size();
    }

    static RosterHeader of(Row row, List<Row> body) {
        Map<RosterColumnHeading, List<Integer>> positions = byTitle(row);
        boolean first = positions.containsKey(RosterColumnHeading.FIRST_NAME);
        if (first != positions.containsKey(RosterColumnHeading.LAST_NAME))
            reassign(
                    positions,
                    RosterColumnHeading.NAME,
                    first ? RosterColumnHeading.LAST_NAME : RosterColumnHeading.FIRST_NAME);
        positions.replaceAll((column, candidates) -> candidates.stream()
                .filter(at -> values(body, at).findAny().isPresent())
                .limit(column == RosterColumnHeading.GROUPS ? RegisteredUser.MAX_GROUPS : 1)
                .toList());
        positions.values().removeIf(List::isEmpty);
        reassign(positions, RosterColumnHeading.USER_ID, RosterColumnHeading.USER);
        positions.computeIfPresent(RosterColumnHeading.LAST_NAME, (_, last) -> withPrefix(row, last));
        if (!positions.containsKey(RosterColumnHeading.EMAIL))
            IntStream.range(0, row.cells().size())
                    .filter(at ->
                            containsAddresses(row.cell(at), values(body, at).toList()))
                    .findFirst()
                    .ifPresent(at -> positions.put(RosterColumnHeading.EMAIL, List.of(at)));
        return new RosterHeader(row, positions);
    }

    boolean has(RosterColumnHeading column) {
        return positions.containsKey(column);
    }

    List<Integer> positionsOf(RosterColumnHeading column) {
        return positions.getOrDefault(column, List.of());
    }

    /// @return `""` if the table has no such column
    String cell(Row of, RosterColumnHeading column) {
        return positionsOf(column).stream()
                .map(of::cell)
                .filter(cell -> !cell.isEmpty())
                .collect(Collectors.joining(" "));
    }

    /// Returns the columns for the import preview. A column without a title is named by its position.
    List<Roster.Column> columns() {
        List<Roster.Column> columns = new ArrayList<>();
        for (int i = 0; i < row.cells().size(); i++) {
            int at = i;
            List<RosterColumnHeading> uses = positions.keySet().stream()
                    .filter(it -> positionsOf(it).contains(at))
                    .toList();
            if (!row.cell(at).isEmpty()) columns.add(new Roster.Column(RosterText.shortened(row.cell(at)), uses));
            else if (!uses.isEmpty()) columns.add(new Roster.Column("#" + (at + 1), uses));
        }
        return columns;
    }

    private static Map<RosterColumnHeading, List<Integer>> byTitle(Row row) {
        Map<RosterColumnHeading, List<Integer>> positions = new EnumMap<>(RosterColumnHeading.class);
        for (int at = 0; at < row.cells().size(); at++) {
            Optional<RosterColumnHeading> column = RosterColumnHeading.fromTitle(row.cell(at));
            if (column.isPresent())
                positions.computeIfAbsent(column.get(), _ -> new ArrayList<>()).add(at);
        }
        return positions;
    }

    private static List<Integer> withPrefix(Row row, List<Integer> lastName) {
        IntStream prefix = IntStream.range(0, row.cells().size())
                .filter(at -> LAST_NAME_PREFIX.matcher(row.cell(at)).matches())
                .limit(1);
        return Stream.concat(prefix.boxed(), lastName.stream()).toList();
    }

    private static void reassign(
            Map<RosterColumnHeading, List<Integer>> positions, RosterColumnHeading from, RosterColumnHeading to) {
        List<Integer> moved = positions.remove(from);
        if (moved != null) positions.putIfAbsent(to, moved);
    }

    private static boolean containsAddresses(String title, List<String> values) {
        long addresses = values.stream().filter(MailAddress::isWellFormed).count();
        // A column with a known title, such as the login, can double as the email column. In that case, all its values
        // must be valid addresses.
        boolean enough = RosterColumnHeading.fromTitle(title).isPresent()
                ? addresses == values.size()
                : 2 * addresses >= values.size();
        return addresses > 0 && enough && !OTHER_PERSON.matcher(title).find();
    }

    private static Stream<String> values(List<Row> body, int at) {
        return body.stream().map(row -> row.cell(at)).filter(cell -> !cell.isEmpty());
    }
}
