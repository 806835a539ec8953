package org.carrel.feature.users.roster;

import de.siegmar.fastcsv.reader.CommentStrategy;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.user.MailAddress;

/// A class list that has a header row. The parser tries several field separators and picks the one that yields the most
/// known column titles.
/// @param above the rows before the header, such as the name of the course
record RosterTable(List<Row> above, Row header, List<Row> body) {
    private static final List<Character> SEPARATORS = List.of(';', ',', '\t', '|');
    private static final int MAX_ROWS_ABOVE = 50;
    private static final int MAX_COLUMNS = 2_000;

    /// A row that is not blank.
    /// @param line the line number in the file, starting at 1
    /// @param mayHideRows whether a quoted cell contains both line breaks and separators. Such a cell may really be
    ///     several rows between two stray quotes
    record Row(int line, List<String> cells, boolean mayHideRows) {
        String cell(int column) {
            return column < cells.size() ? cells.get(column) : "";
        }

        List<String> nonEmptyCells() {
            return cells.stream().filter(cell -> !cell.isEmpty()).toList();
        }

        boolean hasAddress() {
            return cells.stream().anyMatch(MailAddress::isWellFormed);
        }

        String text() {
            return String.join(", ", nonEmptyCells());
        }
    }

    /// @return empty if no row is a header
    static Optional<RosterTable> of(String text) {
        Optional<RosterTable> best = Optional.empty();
        int bestScore = 0;
        for (char separator : SEPARATORS) {
            List<Row> rows = rows(text, separator);
            for (int i = 0; i < Math.min(MAX_ROWS_ABOVE, rows.size()); i++) {
                int score = rows.get(i).cells().size() > MAX_COLUMNS ? 0 : RosterHeader.score(rows.get(i));
                if (score <= bestScore) continue;
                bestScore = score;
                best = Optional.of(new RosterTable(rows.subList(0, i), rows.get(i), rows.subList(i + 1, rows.size())));
            }
        }
        return best.or(() -> SEPARATORS.stream()
                .flatMap(separator -> withUnknownTitles(rows(text, separator)).stream())
                .findFirst());
    }

    /// Recognizes a table in any language by its shape: a row of titles, and then one address in each row.
    /// With two addresses in a row, one of them could be a parent's.
    private static Optional<RosterTable> withUnknownTitles(List<Row> rows) {
        if (rows.size() < 2) return Optional.empty();
        Row header = rows.getFirst();
        List<Row> body = rows.subList(1, rows.size());
        boolean isTable = header.nonEmptyCells().size() > 1
                && header.cells().size() <= MAX_COLUMNS
                && !header.text().contains("@")
                && body.getFirst().hasAddress()
                && body.getFirst().cells().size() == header.cells().size()
                && body.stream().map(Row::text).allMatch(text -> text.indexOf('@') == text.lastIndexOf('@'));
        return isTable ? Optional.of(new RosterTable(List.of(), header, body)) : Optional.empty();
    }

    /// Parses the rows. If a quote is never closed, all quotes are treated as ordinary characters, so that the rest
    /// of the file does not become one cell.
    private static List<Row> rows(String text, char separator) {
        return parse(text, separator, '"')
                .or(() -> parse(text, separator, '\0'))
                .orElse(List.of());
    }

    private static Optional<List<Row>> parse(String text, char separator, char quote) {
        try {
            return Optional.of(rows(text, separator, quote));
        } catch (CsvParseException _) {
            return Optional.empty();
        }
    }

    private static List<Row> rows(String text, char separator, char quote) {
        List<Row> rows = new ArrayList<>();
        for (CsvRecord each : CsvReader.builder()
                .fieldSeparator(separator)
                .quoteCharacter(quote)
                .commentStrategy(CommentStrategy.NONE)
                .skipEmptyLines(true)
                .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                .trimWhitespacesAroundQuotes(true)
                .allowUnclosedQuote(false)
                .ofCsvRecord(text)) {
            Row row = new Row(
                    (int) each.getStartingLineNumber(),
                    each.getFields().stream().map(RosterText::cleaned).toList(),
                    each.getFields().stream().anyMatch(cell -> cell.contains("\n") && cell.indexOf(separator) >= 0));
            if (!row.nonEmptyCells().isEmpty()) rows.add(row);
        }
        return rows;
    }
}
