package org.carrel.feature.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingsTree;

/// Reads the parts of a pod that administrators write, and merges them into Carrel's pod.
final class PodFragments {
    /// Carrel depends on these fields of `spec`. On the host's network, other users could reach an app's port.
    private static final List<String> FIXED_FIELDS =
            List.of("restartPolicy", "shareProcessNamespace", "hostPID", "hostNetwork", "nodeName");

    private PodFragments() {}

    static Optional<ObjectNode> read(SectionReader section, Setting<ObjectNode> key) {
        Optional<ObjectNode> pod = section.find(key);
        pod.ifPresent(it -> problems(it).forEach(problem -> section.error(key, problem)));
        return pod;
    }

    private static List<String> problems(JsonNode pod) {
        List<String> problems = new ArrayList<>();
        if (!hasOnlySections(pod, Set.of("metadata", "spec")))
            problems.add("can contain only the sections `metadata` and `spec`");
        if (!hasOnlySections(pod.path("metadata"), Set.of("labels", "annotations")))
            problems.add("can contain only the sections `labels` and `annotations` in `metadata`");
        for (JsonNode names : pod.path("metadata"))
            for (var entry : names.properties())
                if (PodNames.isReserved(entry.getKey()))
                    problems.add("cannot set `" + SettingsTree.forDisplay(entry.getKey()) + "`, which Carrel sets");
        JsonNode spec = pod.path("spec");
        for (String field : FIXED_FIELDS) if (spec.has(field)) problems.add("cannot set `spec." + field + "`");
        for (String list : List.of("containers", "volumes", "schedulingGates"))
            if (spec.has(list) && !isNamedList(spec.path(list)))
                problems.add("must have a list in `spec." + list + "`, with a `name` in each item");
        return problems;
    }

    private static boolean hasOnlySections(JsonNode node, Set<String> allowed) {
        return node.propertyStream()
                .allMatch(it -> allowed.contains(it.getKey()) && it.getValue().isObject());
    }

    private static boolean isNamedList(JsonNode list) {
        return list.isArray() && list.valueStream().allMatch(item -> item.hasNonNull("name"));
    }

    /// Parses JSON that Carrel wrote.
    static JsonNode parse(String json) {
        try {
            return new ObjectMapper().readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Merges sections field by field, and lists of sections item by item. Null removes a field, and any other value
    /// replaces it.
    static void merge(ObjectNode target, JsonNode fragment) {
        fragment.forEachEntry((field, value) -> {
            JsonNode existing = target.path(field);
            if (value.isNull()) target.remove(field);
            else if (existing instanceof ObjectNode object && value.isObject()) merge(object, value);
            else if (existing instanceof ArrayNode list
                    && value.isArray()
                    && list.path(0).isObject()) value.forEach(item -> mergeItem(list, item, field));
            else target.set(field, value.deepCopy());
        });
    }

    private static void mergeItem(ArrayNode list, JsonNode item, String field) {
        // One volume can be mounted at several paths.
        String key = field.equals("volumeMounts") ? "mountPath" : "name";
        for (JsonNode existing : list) {
            if (existing instanceof ObjectNode object
                    && item.has(key)
                    && item.path(key).equals(object.path(key))) {
                // A volume or a variable has exactly one source, so the old source must go.
                if (field.equals("volumes") || field.equals("env")) object.removeAll();
                merge(object, item);
                return;
            }
        }
        list.add(item.<JsonNode>deepCopy());
    }
}
