package org.carrel.tools.importers;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.yaml.SettingsTree;

/// The text of a `shiny-server.conf`: directives of words, each ended by `;` or by a section in braces. Quotes hold
/// spaces, `\` takes the next sign as it is within them, `#` begins a comment (rstudio/shiny-server, `lib/config`).
final class ShinyServerText {
    private static final int DIRECTIVES_MOST = 20_000;
    private static final int DEPTH_MOST = 12;
    private static final String SIGNS = "{};#'\"";
    private static final Set<String> SECTIONS = Set.of("server", "location", "application", "admin");
    /// stands for bytes that are no letter, see [org.carrel.base.file.TextFile#readPlain]
    private static final char LOST = '\uFFFD';

    /// @param line  where it begins, from 1
    /// @param inner the directives in its braces
    record Directive(String name, List<String> words, int line, List<Directive> inner) {
        Directive {
            words = List.copyOf(words);
            inner = List.copyOf(inner);
        }

        /// empty where there is none
        String first() {
            return words.isEmpty() ? "" : words.getFirst();
        }

        boolean is(String wanted) {
            return name.equals(wanted);
        }
    }

    /// What keeps the text from being read.
    static final class Unreadable extends Exception {
        private static final long serialVersionUID = 1;

        Unreadable(int line, String what) {
            super(line + ": " + what);
        }
    }

    private record Word(String text, boolean quoted, int line) {
        boolean is(String sign) {
            return !quoted && text.equals(sign);
        }
    }

    private final String text;
    private final Set<String> names;
    private int at;
    private int line = 1;
    private int directives;

    private ShinyServerText(String text, Set<String> names) {
        this.text = text;
        this.names = names;
    }

    /// @param names of directives: one that begins a line doesn't belong to the directive before it
    static List<Directive> parse(String text, Set<String> names) throws Unreadable {
        return new ShinyServerText(text, names).section(Optional.empty(), 0);
    }

    /// @param of whose braces these are; empty: the file itself
    private List<Directive> section(Optional<Word> of, int depth) throws Unreadable {
        if (depth > DEPTH_MOST)
            throw new Unreadable(line, "blocks are nested more than " + DEPTH_MOST + " levels deep");
        List<Directive> all = new ArrayList<>();
        while (true) {
            Optional<Word> first = next();
            if (first.isEmpty() && of.isPresent())
                throw new Unreadable(
                        of.get().line(), "the " + SettingsTree.shown(of.get().text()) + " block has no closing `}`");
            if (first.isEmpty()) return all;
            Word name = first.get();
            if (name.is("}") && of.isPresent()) return all;
            if (name.is("}"))
                throw new Unreadable(name.line(), "unexpected `}`: check for an extra `}` on or above this line");
            if (name.is("{"))
                throw new Unreadable(name.line(), "unexpected `{`: a block must start with a name such as `server`");
            if (name.is(";")) continue;
            if (++directives > DIRECTIVES_MOST)
                throw new Unreadable(name.line(), "the file has more than " + DIRECTIVES_MOST + " directives");
            all.add(directive(name, depth));
        }
    }

    private Directive directive(Word name, int depth) throws Unreadable {
        List<String> words = new ArrayList<>();
        while (true) {
            Optional<Word> next = next();
            if (next.isEmpty() || next.get().is("}") || beginsAnother(next.get(), name)) throw unended(name);
            Word word = next.get();
            if (word.is(";")) return new Directive(name.text(), words, name.line(), List.of());
            if (word.is("{")) {
                if (names.contains(name.text()) && !SECTIONS.contains(name.text())) throw unended(name);
                return new Directive(name.text(), words, name.line(), section(Optional.of(name), depth + 1));
            }
            words.add(word.text());
        }
    }

    private boolean beginsAnother(Word word, Word name) {
        return word.line() > name.line() && !word.quoted() && names.contains(word.text());
    }

    private Unreadable unended(Word name) {
        return new Unreadable(
                name.line(),
                SettingsTree.shown(name.text()) + " is missing its closing semicolon"
                        + (names.contains(name.text())
                                ? ""
                                : " and is not a Shiny Server directive; check that this file is shiny-server.conf"));
    }

    private Optional<Word> next() throws Unreadable {
        while (at < text.length() && (isSpace(text.charAt(at)) || text.charAt(at) == '#')) {
            if (text.charAt(at) == '#') while (at < text.length() && text.charAt(at) != '\n') at++;
            else if (text.charAt(at++) == '\n') line++;
        }
        if (at == text.length()) return Optional.empty();
        char first = text.charAt(at);
        Word word = first == '"' || first == '\'' ? quoted(first) : plain(first);
        if (word.text().indexOf(LOST) >= 0)
            throw new Unreadable(word.line(), "this line is not valid UTF-8; save the file as UTF-8");
        if (word.text().chars().anyMatch(Character::isISOControl))
            throw new Unreadable(word.line(), "unexpected control character in " + SettingsTree.shown(word.text()));
        return Optional.of(word);
    }

    /// Those that come with text from web pages too.
    private static boolean isSpace(char sign) {
        return Character.isWhitespace(sign) || Character.isSpaceChar(sign);
    }

    private Word plain(char first) {
        int start = at++;
        if (SIGNS.indexOf(first) < 0)
            while (at < text.length() && SIGNS.indexOf(text.charAt(at)) < 0 && !isSpace(text.charAt(at))) at++;
        return new Word(text.substring(start, at), false, line);
    }

    private Word quoted(char quote) throws Unreadable {
        int begun = line;
        StringBuilder word = new StringBuilder();
        for (at++; at < text.length() && text.charAt(at) != quote; at++) {
            if (text.charAt(at) == '\\' && at + 1 < text.length()) at++;
            if (text.charAt(at) == '\n') line++;
            word.append(text.charAt(at));
        }
        if (at == text.length())
            throw new Unreadable(begun, "a quoted string starts on this line but has no closing quote");
        at++;
        return new Word(word.toString(), true, begun);
    }
}
