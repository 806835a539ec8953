package org.carrel.domain.replication;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The changes that one copy of a record contained, without their values. The keys are the field names of
/// [Edited]. The component names are a storage format.
public record SeenChanges(Map<String, Ancestry> fields, Map<String, Right> rights) {
    public static final SeenChanges NONE = new SeenChanges(Map.of(), Map.of());

    public SeenChanges {
        fields = Map.copyOf(fields);
        rights = Map.copyOf(rights);
    }

    public static SeenChanges of(Edited copy) {
        Map<String, Ancestry> fields = new HashMap<>();
        copy.editedFields().forEach((name, field) -> fields.put(name, field.changes()));
        return new SeenChanges(fields, copy.editedRights());
    }

    /// Returns the names of the fields and rights in which `copy` has a change that is not among these changes.
    public List<String> unseenIn(Edited copy) {
        List<String> unseen = new ArrayList<>();
        copy.editedFields().forEach((name, field) -> {
            if (lacks(name, field)) unseen.add(name);
        });
        copy.editedRights().forEach((name, right) -> {
            if (rights.getOrDefault(name, Right.NEVER_GIVEN).lacksGrantOf(right)) unseen.add(name);
        });
        return unseen;
    }

    private boolean lacks(String name, Latest<?> field) {
        if (field.wasImported()) return false;
        Ancestry seen = fields.get(name);
        return seen == null ? field.revision() > 0 : seen.lacks(field.writer(), field.revision());
    }

    public SeenChanges merged(SeenChanges other) {
        Map<String, Ancestry> allFields = new HashMap<>(fields);
        other.fields.forEach((name, seen) -> allFields.merge(name, seen, Ancestry::merged));
        Map<String, Right> allRights = new HashMap<>(rights);
        other.rights.forEach((name, seen) -> allRights.merge(name, seen, Right::merged));
        return new SeenChanges(allFields, allRights);
    }
}
