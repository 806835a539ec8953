package org.carrel.feature.users.roster;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.domain.user.Transliteration;
import org.carrel.domain.user.UserProfile;

/// The groups in one row of a class list. For example, `Übung 1 (Mo, 10 Uhr), Tutoren` yields `uebung-1-mo-10-uhr` and
/// `Tutoren`. [RosterImport] normalizes the case later.
/// @param unusable the group names that are too long, or contain no Latin letter or digit
record RosterGroups(Set<String> names, List<String> unusable) {
    private static final Pattern VALID = Pattern.compile("[a-zA-Z0-9_][a-zA-Z0-9_.@-]{0,63}");
    /// Matches one group name in a cell that may list several. A separator within brackets is part of the name.
    private static final Pattern ONE_GROUP = Pattern.compile("(?:\\([^()]{0,100}+\\)|\\[[^\\[\\]]{0,100}+]|[^,;|])++");
    /// Matches the placeholders that exports use for a person who is in no group.
    private static final Pattern NO_GROUP = Pattern.compile(
            "(?i)|[-–]|#?n/a|no groups?|keine gruppen?|aucun groupe|pas de groupe|sin grupos?|no hay grupos");

    static RosterGroups of(List<String> cells) {
        Set<String> names = new LinkedHashSet<>();
        List<String> unusable = new ArrayList<>();
        for (String cell : cells)
            for (Matcher each = ONE_GROUP.matcher(cell); each.find(); ) {
                String text = each.group().strip();
                if (NO_GROUP.matcher(text).matches()) continue;
                String name = nameOf(text);
                if (name.isEmpty()) unusable.add(text);
                else names.add(name);
            }
        return new RosterGroups(names, unusable);
    }

    private static String nameOf(String text) {
        if (VALID.matcher(text).matches()) return text;
        return UserProfile.fits(text) ? Transliteration.toAscii(text) : "";
    }
}
