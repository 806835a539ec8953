package org.carrel.feature.publishing.build;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.feature.publishing.service.PublishRefusal;

/// Which version of R or Python a bundle wants. Either part may be empty.
/// @param madeWith the publisher's own: a preference
/// @param requires a must, as PEP 440 writes it: `~=4.2.0`, `>=3.10,<3.13`
record VersionWish(String madeWith, String requires) {
    static final VersionWish ANY = new VersionWish("", "");

    private static final int REQUIRES_MOST = 50;
    private static final Pattern MADE_WITH = Pattern.compile("[0-9]{1,4}(\\.[0-9]{1,4}){0,3}");
    private static final Pattern CLAUSE = Pattern.compile("(~=|==|!=|<=|>=|<|>|)(" + MADE_WITH + ")(\\.\\*)?");

    /// As a manifest says it.
    static VersionWish of(String madeWith, String requires) throws PublishRefusal {
        String clauses = requires.replace(" ", "");
        if (clauses.length() > REQUIRES_MOST
                || !clauses.isEmpty() && !Stream.of(clauses.split(",")).allMatch(CLAUSE.asMatchPredicate()))
            throw new PublishRefusal(
                    400,
                    "\"requires\" in manifest.json is not a valid version"
                            + " constraint. Examples of valid constraints: >=4.2 or ~=4.2.0");
        Matcher version = MADE_WITH.matcher(madeWith);
        return new VersionWish(version.lookingAt() ? version.group() : "", clauses);
    }

    /// @param text as `toString` gave it
    static VersionWish parse(String text) {
        String[] parts = text.split(" ?\\(|\\)");
        return new VersionWish(parts[0], parts.length > 1 ? parts[1] : "");
    }

    /// The publisher's own; else the newest of its minor version, the next newer one, the next older one. Another major
    /// version only where `requires` allows it.
    /// @param there the usual one first
    Optional<Dotted> choose(List<Dotted> there) {
        List<Dotted> allowed = there.stream().filter(this::allows).toList();
        if (madeWith.isEmpty()) return allowed.stream().findFirst();
        Dotted own = new Dotted(madeWith);
        return allowed.stream()
                .filter(own::isSame)
                .findFirst()
                .or(() -> allowed.stream().filter(it -> it.shares(2, own)).max(Comparator.naturalOrder()))
                .or(() -> allowed.stream().filter(it -> it.isAtLeast(own)).min(Comparator.naturalOrder()))
                .or(() -> allowed.stream().max(Comparator.naturalOrder()));
    }

    boolean isSameMinorVersion(Dotted version) {
        return !madeWith.isEmpty() && version.shares(2, new Dotted(madeWith));
    }

    boolean allows(Dotted version) {
        if (requires.isEmpty()) return madeWith.isEmpty() || version.shares(1, new Dotted(madeWith));
        return Stream.of(requires.split(","))
                .map(CLAUSE::matcher)
                .allMatch(clause -> clause.matches() && holds(version, clause.group(1), new Dotted(clause.group(2))));
    }

    /// `==4.2` means all of 4.2, as who writes it does.
    private static boolean holds(Dotted version, String operator, Dotted named) {
        return switch (operator) {
            case "~=" -> version.isAtLeast(named) && version.shares(Math.max(1, named.length() - 1), named);
            case ">=" -> version.isAtLeast(named);
            case "<=" -> named.isAtLeast(version);
            case ">" -> !named.isAtLeast(version);
            case "<" -> !version.isAtLeast(named);
            case "!=" -> !version.shares(named.length(), named);
            default -> version.shares(named.length(), named);
        };
    }

    @Override
    public String toString() {
        return requires.isEmpty() ? madeWith : (madeWith + " (" + requires + ")").strip();
    }
}
