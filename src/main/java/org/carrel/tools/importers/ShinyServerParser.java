package org.carrel.tools.importers;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.yaml.SettingsTree;

/// Parses a `shiny-server.conf` file. A directive is a name and arguments, followed by `;` or by a block in braces.
/// Quoted strings may contain spaces and backslash escapes, and `#` starts a comment. Source: rstudio/shiny-server,
/// `lib/config`.
final class ShinyServerParser {
    private static final int MAX_DIRECTIVES = 20_000;
    private static final int MAX_DEPTH = 12;
    private static final String SPECIAL_CHARACTERS = "{};#'\"";
    private static final Set<String> SECTIONS = Set.of("server", "location", "application", "admin");
    /// The character that replaces invalid UTF-8 bytes when [org.carrel.base.file.TextFile#readLeniently] reads a
    /// file.
    private static final char REPLACEMENT_CHARACTER = '\uFFFD';

    /// @param line the line on which the directive starts, counted from 1
    /// @param inner the directives in its block
    record Directive(String name, List<String> arguments, int line, List<Directive> inner) {
        Directive {
            arguments = List.copyOf(arguments);
            inner = List.copyOf(inner);
        }

        /// Returns the first argument, or an empty string if there is none.
        String first() {
            return arguments.isEmpty() ? "" : arguments.getFirst();
        }

        boolean is(String wanted) {
            return name.equals(wanted);
        }
    }

    /// Thrown when the file has a syntax error.
    static final class SyntaxException extends Exception {
        private static final long serialVersionUID = 1;

        SyntaxException(int line, String message) {
            super(line + ": " + message);
        }
    }

    private record Token(String text, boolean quoted, int line) {
        boolean is(String symbol) {
            return !quoted && text.equals(symbol);
        }
    }

    private final String text;
    private final Set<String> names;
    private int offset;
    private int line = 1;
    private int directives;

    private ShinyServerParser(String text, Set<String> names) {
        this.text = text;
        this.names = names;
    }

    /// @param names the names of the known directives. If a directive spans several lines, a known name after the
    ///     first line indicates a missing `;` and is not read as an argument
    static List<Directive> parse(String text, Set<String> names) throws SyntaxException {
        return new ShinyServerParser(text, names).section(Optional.empty(), 0);
    }

    /// @param blockName the name of the block being parsed, or empty for the top level
    private List<Directive> section(Optional<Token> blockName, int depth) throws SyntaxException {
        if (depth > MAX_DEPTH)
            throw new SyntaxException(line, "blocks are nested more than " + MAX_DEPTH + " levels deep");
        List<Directive> all = new ArrayList<>();
        while (true) {
            Optional<Token> first = next();
            if (first.isEmpty() && blockName.isPresent())
                throw new SyntaxException(
                        blockName.get().line(),
                        "the " + SettingsTree.forDisplay(blockName.get().text()) + " block has no closing `}`");
            if (first.isEmpty()) return all;
            Token name = first.get();
            if (name.is("}") && blockName.isPresent()) return all;
            if (name.is("}"))
                throw new SyntaxException(name.line(), "unexpected `}`: check for an extra `}` on or above this line");
            if (name.is("{"))
                throw new SyntaxException(
                        name.line(), "unexpected `{`: a block must start with a name such as `server`");
            if (name.is(";")) continue;
            if (++directives > MAX_DIRECTIVES)
                throw new SyntaxException(name.line(), "the file has more than " + MAX_DIRECTIVES + " directives");
            all.add(directive(name, depth));
        }
    }

    private Directive directive(Token name, int depth) throws SyntaxException {
        List<String> arguments = new ArrayList<>();
        while (true) {
            Optional<Token> next = next();
            if (next.isEmpty() || next.get().is("}") || startsNextDirective(next.get(), name))
                throw missingSemicolon(name);
            Token word = next.get();
            if (word.is(";")) return new Directive(name.text(), arguments, name.line(), List.of());
            if (word.is("{")) {
                if (names.contains(name.text()) && !SECTIONS.contains(name.text())) throw missingSemicolon(name);
                return new Directive(name.text(), arguments, name.line(), section(Optional.of(name), depth + 1));
            }
            arguments.add(word.text());
        }
    }

    private boolean startsNextDirective(Token word, Token name) {
        return word.line() > name.line() && !word.quoted() && names.contains(word.text());
    }

    private SyntaxException missingSemicolon(Token name) {
        return new SyntaxException(
                name.line(),
                SettingsTree.forDisplay(name.text()) + " is missing its closing semicolon"
                        + (names.contains(name.text())
                                ? ""
                                : " and is not a Shiny Server directive; check that this file is shiny-server.conf"));
    }

    private Optional<Token> next() throws SyntaxException {
        while (offset < text.length() && (isSpace(text.charAt(offset)) || text.charAt(offset) == '#')) {
            if (text.charAt(offset) == '#') while (offset < text.length() && text.charAt(offset) != '\n') offset++;
            else if (text.charAt(offset++) == '\n') line++;
        }
        if (offset == text.length()) return Optional.empty();
        char first = text.charAt(offset);
        Token word = first == '"' || first == '\'' ? quoted(first) : plain(first);
        if (word.text().indexOf(REPLACEMENT_CHARACTER) >= 0)
            throw new SyntaxException(word.line(), "this line is not valid UTF-8; save the file as UTF-8");
        if (word.text().chars().anyMatch(Character::isISOControl))
            throw new SyntaxException(
                    word.line(), "unexpected control character in " + SettingsTree.forDisplay(word.text()));
        return Optional.of(word);
    }

    /// Returns whether the character is white space, including the non-breaking spaces in text copied from web
    /// pages.
    private static boolean isSpace(char symbol) {
        return Character.isWhitespace(symbol) || Character.isSpaceChar(symbol);
    }

    private Token plain(char first) {
        int start = offset++;
        if (SPECIAL_CHARACTERS.indexOf(first) < 0)
            while (offset < text.length()
                    && SPECIAL_CHARACTERS.indexOf(text.charAt(offset)) < 0
                    && !isSpace(text.charAt(offset))) offset++;
        return new Token(text.substring(start, offset), false, line);
    }

    private Token quoted(char quote) throws SyntaxException {
        int startLine = line;
        StringBuilder word = new StringBuilder();
        for (offset++; offset < text.length() && text.charAt(offset) != quote; offset++) {
            if (text.charAt(offset) == '\\' && offset + 1 < text.length()) offset++;
            if (text.charAt(offset) == '\n') line++;
            word.append(text.charAt(offset));
        }
        if (offset == text.length())
            throw new SyntaxException(startLine, "a quoted string starts on this line but has no closing quote");
        offset++;
        return new Token(word.toString(), true, startLine);
    }
}
