package org.carrel.api;

import java.util.Collection;
import java.util.List;
import org.carrel.base.json.RequiredFields;

/// A group of things that depend on a drained node for the same reason.
/// @param kind `users`, `sessions`, `services`, `folders`, `homes`, `replicas` or `copies`; more values may be added
/// @param names at most `MAX_NAMES` names
/// @param count the number of things, including those that `names` omits
/// @param reason a clause without a final period
/// @param remedy one or more sentences
@RequiredFields
public record DrainItem(String kind, List<String> names, int count, String reason, String remedy) {
    public static final int MAX_NAMES = 20;

    public static DrainItem of(String kind, Collection<?> all, String reason, String remedy) {
        List<String> names =
                all.stream().map(Object::toString).sorted().limit(MAX_NAMES).toList();
        return new DrainItem(kind, names, all.size(), reason, remedy);
    }
}
