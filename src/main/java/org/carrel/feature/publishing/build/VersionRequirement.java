package org.carrel.feature.publishing.build;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.feature.publishing.service.PublishRefusal;

/// The version of R or Python that a bundle requests. Either component may be empty.
/// @param madeWith the publisher's own version, which is preferred
/// @param requires a mandatory PEP 440 constraint, such as `~=4.2.0` or `>=3.10,<3.13`
record VersionRequirement(String madeWith, String requires) {
    static final VersionRequirement ANY = new VersionRequirement("", "");

    private static final int MAX_CONSTRAINT_LENGTH = 50;
    private static final Pattern MADE_WITH = Pattern.compile("[0-9]{1,4}(\\.[0-9]{1,4}){0,3}");
    private static final Pattern CLAUSE = Pattern.compile("(~=|==|!=|<=|>=|<|>|)(" + MADE_WITH + ")(\\.\\*)?");

    /// Validates and parses the values from a manifest.
    static VersionRequirement of(String madeWith, String requires) throws PublishRefusal {
        String clauses = requires.replace(" ", "");
        if (clauses.length() > MAX_CONSTRAINT_LENGTH
                || !clauses.isEmpty() && !Stream.of(clauses.split(",")).allMatch(CLAUSE.asMatchPredicate()))
            throw PublishRefusal.badRequest("\"requires\" in manifest.json is not a valid version"
                    + " constraint. Examples of valid constraints: >=4.2 or ~=4.2.0");
        Matcher version = MADE_WITH.matcher(madeWith);
        return new VersionRequirement(version.lookingAt() ? version.group() : "", clauses);
    }

    /// Parses the format that `toString` produces.
    static VersionRequirement parse(String text) {
        String[] parts = text.split(" ?\\(|\\)");
        return new VersionRequirement(parts[0], parts.length > 1 ? parts[1] : "");
    }

    /// Selects an installed version, in this order of preference:
    /// 1. the publisher's version
    /// 2. the newest patch of the publisher's minor version
    /// 3. the next newer version
    /// 4. the next older version
    ///
    /// A different major version qualifies only if `requires` allows it.
    /// @param installed the installed versions, with the default first
    Optional<DottedVersion> choose(List<DottedVersion> installed) {
        List<DottedVersion> allowed = installed.stream().filter(this::allows).toList();
        if (madeWith.isEmpty()) return allowed.stream().findFirst();
        DottedVersion own = new DottedVersion(madeWith);
        return allowed.stream()
                .filter(own::isSame)
                .findFirst()
                .or(() ->
                        allowed.stream().filter(it -> it.hasSamePrefix(2, own)).max(Comparator.naturalOrder()))
                .or(() -> allowed.stream().filter(it -> it.isAtLeast(own)).min(Comparator.naturalOrder()))
                .or(() -> allowed.stream().max(Comparator.naturalOrder()));
    }

    boolean isSameMinorVersion(DottedVersion version) {
        return !madeWith.isEmpty() && version.hasSamePrefix(2, new DottedVersion(madeWith));
    }

    boolean allows(DottedVersion version) {
        if (requires.isEmpty()) return madeWith.isEmpty() || version.hasSamePrefix(1, new DottedVersion(madeWith));
        return Stream.of(requires.split(","))
                .map(CLAUSE::matcher)
                .allMatch(clause ->
                        clause.matches() && satisfies(version, clause.group(1), new DottedVersion(clause.group(2))));
    }

    /// Returns whether a version satisfies one clause of a constraint. `==4.2` matches every 4.2.x version, because
    /// that is what publishers intend.
    private static boolean satisfies(DottedVersion version, String operator, DottedVersion named) {
        return switch (operator) {
            case "~=" -> version.isAtLeast(named) && version.hasSamePrefix(Math.max(1, named.length() - 1), named);
            case ">=" -> version.isAtLeast(named);
            case "<=" -> named.isAtLeast(version);
            case ">" -> !named.isAtLeast(version);
            case "<" -> !version.isAtLeast(named);
            case "!=" -> !version.hasSamePrefix(named.length(), named);
            default -> version.hasSamePrefix(named.length(), named);
        };
    }

    @Override
    public String toString() {
        return requires.isEmpty() ? madeWith : (madeWith + " (" + requires + ")").strip();
    }
}
