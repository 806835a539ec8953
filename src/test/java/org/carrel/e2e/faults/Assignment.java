package org.carrel.e2e.faults;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.ZipInputStream;
import org.carrel.e2e.faults.Courses.Course;
import org.carrel.e2e.faults.Gateway.Refused;
import org.carrel.e2e.faults.Gateway.Response;

/// The model of one assignment, and the checks of what its page claims.
final class Assignment {
    final Course course;
    final String id;
    final String name;
    /// The folder in each student's home, with a final slash.
    final String folder;
    final Value deadline;
    /// The students' files, each with its author.
    final Map<String, Account> answers = new TreeMap<>();
    /// The answers that had been saved when each collection was requested, by the collection's ID.
    final Map<String, Set<String>> collections = new TreeMap<>();

    /// The students who have an extension.
    final Set<Account> extended = new HashSet<>();

    /// The round in which each collection's archive was first downloaded.
    private final Map<String, Integer> downloaded = new HashMap<>();

    Assignment(Course course, JsonNode created) {
        this.course = course;
        id = created.get("id").asText();
        name = created.get("name").asText();
        folder = created.get("folder").asText() + "/";
        deadline = new Value(
                "the deadline of " + name,
                Optional.of(name),
                at -> page(at, at.adminToken()).path("deadline").asText());
    }

    String path() {
        return course.path() + "/assignments/" + id;
    }

    JsonNode page(Gateway at, String token) throws Exception {
        return at.get(token, course.path() + "/assignments")
                .require()
                .json()
                .get("items")
                .valueStream()
                .filter(it -> it.get("id").asText().equals(id))
                .findFirst()
                .orElseThrow(() -> new Refused(at + " does not list " + name));
    }

    boolean hasHandout(Gateway at, Account student) throws Exception {
        return at.get(student, Homes.route("/content", folder + "sheet")).body().equals(name);
    }

    List<String> violations(Gateway at, Model model) throws Exception {
        List<String> violations = new ArrayList<>();
        for (Account user : model.activeAccounts())
            if (course.student(user).isGranted()) violations.addAll(checkStudent(at, user));
        Set<String> unlisted = new TreeSet<>(downloaded.keySet());
        for (JsonNode collection : page(at, at.adminToken()).get("collections")) {
            String key = collection.get("id").asText();
            unlisted.remove(key);
            if (!collections.containsKey(key)) continue;
            if (collection.has("finished")) violations.addAll(checkArchive(at, key, model.round));
            else if (collection.get("problem").asText().isEmpty())
                violations.add("the collection " + key + " of " + name + " neither finishes nor shows a problem");
        }
        for (String key : unlisted) violations.add("LOST: the collection " + key + " of " + name);
        return violations;
    }

    private List<String> checkStudent(Gateway at, Account student) throws Exception {
        JsonNode own = page(at, student.validToken().orElseThrow());
        Map<String, String> delivered = new TreeMap<>();
        if (own.get("handedOut").asInt() > 0) delivered.put(folder + "sheet", name);
        for (JsonNode names : own.path("corrections").findValues("names"))
            delivered.put(folder + names.get(0).asText(), names.get(0).asText());
        for (String feedback : own.path("feedback").findValuesAsText("folder"))
            delivered.put(feedback + "/note", student.name);
        List<String> violations = new ArrayList<>();
        for (var file : delivered.entrySet())
            if (!at.get(student, Homes.route("/content", file.getKey())).body().equals(file.getValue()))
                violations.add("LOST: " + file.getKey() + ", which is listed as delivered to " + student);
        if (extended.contains(student) && !own.path("extended").asBoolean(true))
            violations.add("LOST: the extension of " + name + " for " + student);
        return violations;
    }

    /// Stops checking the archives that may have been only on a destroyed disk.
    void forgetArchivesSince(int round) {
        collections.keySet().removeIf(key -> downloaded.getOrDefault(key, round) >= round);
    }

    private List<String> checkArchive(Gateway at, String collection, int round) throws Exception {
        String archive = "the archive " + collection + " of " + name;
        Response download = at.get(at.adminToken(), path() + "/collections/" + collection);
        if (!download.isOk()) return List.of("LOST: " + archive + "\n" + download);
        downloaded.putIfAbsent(collection, round);
        Map<String, String> entries = unzip(download.bytes());
        if (!entries.containsKey("summary.csv")) return List.of("LOST: the content of " + archive);
        List<String> violations = new ArrayList<>();
        for (String file : collections.get(collection)) {
            Account student = answers.get(file);
            if (!student.exists.isGranted() || !student.files.containsKey(file) || entries.containsValue(file + "\n"))
                continue;
            // The empty columns are the replica's time and age, and the remarks.
            if (entries.get("summary.csv")
                    .lines()
                    .anyMatch(row -> row.matches(student.name + ",.*,complete(,[^,]*){3},,,,.*")))
                violations.add(archive + " lacks " + file + ", but calls the work of " + student + " complete");
        }
        return violations;
    }

    private static Map<String, String> unzip(byte[] archive) throws IOException {
        Map<String, String> entries = new HashMap<>();
        try (var zip = new ZipInputStream(new ByteArrayInputStream(archive))) {
            for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry())
                entries.put(entry.getName(), new String(zip.readAllBytes(), StandardCharsets.UTF_8));
        }
        return entries;
    }
}
