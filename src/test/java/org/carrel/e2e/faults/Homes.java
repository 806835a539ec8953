package org.carrel.e2e.faults;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayOutputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.carrel.e2e.SimpleHttp;
import org.carrel.e2e.faults.Picker.NotApplicable;

/// The actions on users' files, in sessions and in My files.
final class Homes {
    private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(20);

    private final Model model;
    private final Picker pick;
    private final List<DeletedFile> deleted = new ArrayList<>();

    private record DeletedFile(Account user, String file, String path) {}

    Homes(Model model, Picker pick) {
        this.model = model;
        this.pick = pick;
    }

    /// Some sessions are left running.
    String writeFile(Gateway at, Account user) throws Exception {
        JsonNode home = homeOf(at, user);
        if (isUnreachable(home)) Log.line("%s: %s", at, switchToReplica(at, user));
        // Any start can move the home, even a start that is refused.
        boolean wasRelocated = user.isRelocated;
        user.isRelocated = true;
        AppSession session = AppSession.open(at, user.tokenAt(at).orElseThrow(), model.notesApp);
        user.isRelocated =
                wasRelocated || !session.node().equals(home.path("node").asText());
        String file = newFile(user);
        session.write(".", file);
        user.files.put(file, file);
        FilesCheck.requireOnlyOwnFiles(user, session.files(".").keySet());
        boolean stops = !pick.oneIn(4);
        if (stops) session.stop();
        return "wrote %s as %s on %s%s".formatted(file, user, session.node(), stops ? "" : "; the session continues");
    }

    /// @param folder empty, or a path that ends with a slash
    /// @return the new file
    String uploadFile(Gateway at, Account user, String folder) throws Exception {
        String file = newFile(user);
        upload(at, user, folder + file, file + "\n");
        user.files.put(file, folder + file);
        return file;
    }

    String renameFile(Gateway at, Account user) throws Exception {
        return rename(at, user, looseFile(user));
    }

    private String rename(Gateway at, Account user, String file) throws Exception {
        String folder = "folder" + model.nextNumber();
        String path = folder + "/" + file;
        at.send(user, "POST", route("/folders", folder), Map.of()).require();
        user.replicatedFiles.remove(file);
        at.send(user, "POST", route("/rename", user.files.get(file)) + "&to=" + path, Map.of())
                .require();
        user.files.put(file, path);
        return "moved " + file + " to " + folder;
    }

    /// The original has a name that the model ignores, so only the copy satisfies the checks.
    String copyFile(Gateway at, Account user) throws Exception {
        String file = newFile(user);
        String folder = "original" + model.nextNumber();
        upload(at, user, folder + "/data", file + "\n");
        String copy = create(at, user, "/copy", folder);
        at.send(user, "POST", route("/rename", copy + "/data") + "&to=" + file, Map.of())
                .require();
        user.files.put(file, file);
        return "copied " + file;
    }

    String unpackFile(Gateway at, Account user) throws Exception {
        String file = newFile(user);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry(file));
            zip.write((file + "\n").getBytes(StandardCharsets.UTF_8));
        }
        String archive = "archive" + model.nextNumber() + ".zip";
        upload(at, user, archive, bytes.toByteArray());
        user.files.put(file, create(at, user, "/unpack", archive) + "/" + file);
        return "unpacked " + file;
    }

    private static String create(Gateway at, Account user, String operation, String source) throws Exception {
        return at.send(user, "POST", route(operation, source), Map.of())
                .require()
                .json()
                .get("path")
                .asText();
    }

    /// The file may come back with a replica, so the model only stops requiring it.
    String deleteFile(Gateway at, Account user) throws Exception {
        Picker.onlyIf(user.files.size() > 2);
        String file = looseFile(user);
        String path = user.files.remove(file);
        user.replicatedFiles.remove(file);
        at.send(user, "DELETE", route("", path), Map.of()).require();
        deleted.add(new DeletedFile(user, file, path));
        return "deleted " + file;
    }

    /// Moves the restored file, so that its old versions are not mistaken for a new replica.
    String restoreFile(Gateway at) throws Exception {
        DeletedFile old = pick.any(deleted, it -> it.user.canWorkAt(at));
        deleted.remove(old);
        String version = versionParameter(at, old.user, old.path).orElseThrow(NotApplicable::new);
        at.send(old.user, "POST", route("/restore", old.path) + version, Map.of())
                .require();
        old.user.files.put(old.file, old.path);
        return "restored and " + rename(at, old.user, old.file);
    }

    /// A response without any version must say that it is incomplete.
    String listVersions(Gateway at) throws Exception {
        Account user = pick.user(at, it -> !it.isRelocated);
        String file = pick.any(user.files.keySet(), user.replicatedFiles::contains);
        JsonNode versions =
                at.get(user, route("/versions", user.files.get(file))).require().json();
        if (versions.valueStream().allMatch(JsonNode::isEmpty))
            throw new AssertionError(
                    "My files denies that " + user + " has earlier versions\n" + file + ": " + versions);
        return "listed the versions of " + file;
    }

    /// Does not always wait for the move, so that faults and other actions can interrupt it.
    String moveHome(Gateway at, Gateway to) throws Exception {
        Account user = pick.any(model.accountsAt(at), it -> !it.files.isEmpty());
        String path = "homes/" + user.name;
        String from = at.show(path).path("node").asText();
        Picker.onlyIf(!from.equals(to.toString()));
        user.isRelocated = true;
        at.withAdminToken("POST", path + "/move", Map.of("to", to.toString())).require();
        Instant end = Instant.now().plus(pick.oneIn(3) ? Duration.ZERO : MOVE_TIMEOUT);
        while (true) {
            String state = at.show(path).path("moveState").asText();
            if (!state.equals("copying") || Instant.now().isAfter(end))
                return "the move of %s from %s to %s is %s".formatted(user, from, to, state);
            Thread.sleep(300);
        }
    }

    String failOver(Gateway at, Account user) throws Exception {
        Picker.onlyIf(isUnreachable(homeOf(at, user)));
        return switchToReplica(at, user);
    }

    static JsonNode homeOf(Gateway at, Account user) throws Exception {
        return at.get(user, "homes/" + user.name).require().json();
    }

    private static boolean isUnreachable(JsonNode home) {
        return home.has("silentSince");
    }

    static String switchToReplica(Gateway at, Account user) throws Exception {
        user.isRelocated = true;
        return "switched " + user + " to the replica: "
                + at.send(user, "POST", "homes/" + user.name + "/restore", Map.of())
                        .require();
    }

    String newFile(Account user) {
        String file = AppSession.FILE_PREFIX + user.name + "-" + model.nextNumber();
        user.attemptedFiles.add(file);
        return file;
    }

    /// A file that is not the answer to an assignment.
    private String looseFile(Account user) throws NotApplicable {
        return pick.any(user.files.keySet(), file -> !user.files.get(file).contains("Courses/"));
    }

    static void upload(Gateway at, Account user, String path, String text) throws Exception {
        upload(at, user, path, text.getBytes(StandardCharsets.UTF_8));
    }

    private static void upload(Gateway at, Account user, String path, byte[] content) throws Exception {
        at.upload(
                        SimpleHttp.bearer(user.tokenAt(at).orElseThrow()),
                        route("/content", path),
                        "application/octet-stream",
                        content)
                .require();
    }

    /// The query parameter that selects the file's newest version.
    static Optional<String> versionParameter(Gateway at, Account user, String path) throws Exception {
        return at.get(user, route("/versions", path)).require().json().findValuesAsText("version").stream()
                .findFirst()
                .map(version -> "&version=" + encode(version));
    }

    static String route(String operation, String path) {
        return "files" + operation + "?path=" + encode(path);
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
