package org.carrel.domain.text;

import java.util.regex.Pattern;

/// Writes CSV that is safe to open in a spreadsheet and to print in a terminal.
public final class Csv {
    /// Excel reads a CSV file as UTF-8 only if it starts with this mark.
    public static final String BYTE_ORDER_MARK = "\uFEFF";

    /// Matches each position in a CSV cell where a spreadsheet formula could start. This includes the positions
    /// after `,`, `;` and `|`. A spreadsheet that expects a different separator than Carrel writes ignores the
    /// quotes, and may split the cell there.
    private static final Pattern FORMULA_START = Pattern.compile("(?:^|[,;|])[ \"]*+(?=[=+@-])");
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}]");
    private static final Pattern NEEDS_QUOTES = Pattern.compile("[,;\"]");

    private Csv() {}

    /// Quotes a cell according to RFC 4180, and prevents a spreadsheet from reading any part of it as a formula.
    public static String cell(String text) {
        String printable = CONTROL.matcher(text.replace('\t', ' ')).replaceAll("?");
        String safe = FORMULA_START.matcher(printable).replaceAll("$0'");
        return NEEDS_QUOTES.matcher(safe).find() ? "\"" + safe.replace("\"", "\"\"") + "\"" : safe;
    }
}
