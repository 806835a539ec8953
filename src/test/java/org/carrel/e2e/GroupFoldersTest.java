package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.json.Json;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The scenario `group-folders`: three nodes with real Jupyter. ada and ben are in the group `lab`, and admin is not.
@Needs({Needs.Thing.ROOT, Needs.Thing.JUPYTER})
@LongScenario("group-folders")
class GroupFoldersTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /// A web app that runs the request's body as a shell command, as a terminal would.
    static final String SHELL_APP = """
        import http.server, socketserver, subprocess, sys
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                output = subprocess.getoutput(self.rfile.read(int(self.headers['Content-Length'] or 0)).decode()).encode()
                self.wfile.write(b'HTTP/1.1 200 OK\\r\\nConnection: close\\r\\nContent-Length: %d\\r\\n\\r\\n%s' % (len(output), output))
            do_GET = do_POST
        socketserver.ThreadingUnixStreamServer(sys.argv[1], Handler).serve_forever()
        """;

    @TempDir
    private static Path directory;

    private static LocalCluster cluster;
    private static RunningCarrel first;

    private record Opened(String user, String id) {
        String run(String command) throws Exception {
            return first.raw(user, id, "POST", "/", command);
        }

        String contents(String method, String path, String body) throws Exception {
            return first.raw(user, id, method, "/s/" + id + "/api/contents/group-folders" + path, body);
        }

        void save(String path, String text) throws Exception {
            contents("PUT", path, Json.text(Map.of("type", "file", "format", "text", "content", text)));
        }

        void awaitData(String expected) throws Exception {
            Await.until(
                    "the folder arrives",
                    TIMEOUT,
                    () -> run("cat $CARREL_GROUP_FOLDERS/data/*/*").equals(expected));
        }
    }

    @BeforeAll
    static void start() throws Exception {
        Files.setAttribute(directory, "unix:mode", 0755);
        Path app = Files.setAttribute(Files.writeString(directory.resolve("shell.py"), SHELL_APP), "unix:mode", 0644);
        cluster = new LocalCluster("127.0.169.", 3, _ -> "", """
          notebook: {kind: jupyter, memory: 300M}
          shell: {%1$s}
          pooled: {%1$s, seats: 5}
        folders:
          work: {groups: [lab], writable: true, node: n1}
          unshared: {groups: [lab], writable: true}
          data: {groups: [lab], size: 1M}
        homes: {group-disk-by-name: {folder.work: 1M}}
        """.formatted(
                        "kind: web, memory: 64M, command: [/usr/bin/python3, " + app + ", '{socket}']"));
        first = cluster.nodes().getFirst();
        setMembers("ada|ben");
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    /// Only administrators can choose a session's node, so the members are administrators too.
    private static void setMembers(String names) throws Exception {
        for (RunningCarrel node : cluster.nodes()) {
            AtomicFile.replace(
                    node.state().resolve("users"),
                    RunningCarrel.USERS
                            .replace(":\n", ":admin\n")
                            .replaceAll("(?m)^(" + names + "):.*", "$0,lab")
                            .getBytes(StandardCharsets.UTF_8),
                    "rw-r--r--");
            Await.until(
                    "the groups change",
                    TIMEOUT,
                    () -> node.get("admin", "/api/v1/users")
                            .get("items")
                            .valueStream()
                            .allMatch(user -> user.get("groups").toString().contains("lab")
                                    == user.get("user").asText().matches(names)));
        }
    }

    private static Opened open(String node, String user, String app) throws Exception {
        return new Opened(user, first.startAt(node, user, app, node).get("id").asText());
    }

    private static RunningCarrel.CommandResult upload(String text, String... options) throws Exception {
        Path source = directory.resolve(text);
        Files.writeString(Files.createDirectories(source.resolve("week 1")).resolve(text + ".csv"), text);
        return first.command(Stream.concat(Stream.of("folder", "data", source.toString()), Stream.of(options))
                .toArray(String[]::new));
    }

    @Test
    void a_group_shares_its_folders() throws Exception {
        Opened ada = open("n1", "ada", "shell");
        readOnlyFolderReachesAllNodes(ada);
        Opened ben = open("n1", "ben", "notebook");
        membersEditEachOthersFiles(ada, ben);
        membersUseMyFilesThroughAnotherNode(ada);
        assertThat(ada.run("stat -c %U $CARREL_GROUP_FOLDERS/work/sub/new.txt")).isEqualTo("ben");
        String read = "cat "
                + ada.run(
                        "cd $CARREL_GROUP_FOLDERS; realpath work/sub/plan.txt data/*/* | sed 's/ /\\\\ /' | tr '\\n' ' '");
        assertThat(ada.run(read)).contains("by ben", "second");
        assertDenied(open("n1", "admin", "shell"), read);
        assertDenied(open("n1", "ada", "pooled"), read);
        assertThat(ada.run("cat /etc/passwd")).doesNotContain("admin:x:7");
        assertThat(first.command("check").output())
                .contains("group folder unshared", "homes.shared")
                .doesNotContain("group folder work");

        setMembers("ada");
        assertThat(first.awaitState("ben", ben.id(), "ended").toString()).contains("no longer have access");
        myFiles(404, "ben", "GET", "?folder=work", "");
        assertDenied(open("n1", "ben", "shell"), read);
        assertThat(ada.run(read)).contains("by ben");
    }

    private static void membersUseMyFilesThroughAnotherNode(Opened ada) throws Exception {
        String work = "cd $CARREL_GROUP_FOLDERS/work && ";
        assertThat(myFiles(200, "ben", "GET", "/content?folder=work&path=sub/plan.txt", ""))
                .isEqualTo("by ben");
        myFiles(404, "admin", "GET", "?folder=work", "");
        myFiles(200, "ben", "POST", "/copy?folder=data&path=week%201", "");
        myFiles(200, "ben", "POST", "/copy?path=week%201&to-folder=work", "");
        assertThat(ada.run(work + "cd week* && touch new && echo ! >>second.csv && cat second.csv"))
                .isEqualTo("second!");

        ada.run(work + "echo secret >private && chmod 600 private && truncate -s 2M sparse");
        myFiles(200, "ada", "GET", "/content?folder=work&path=private", "");
        myFiles(403, "ben", "GET", "/content?folder=work&path=private", "");
        myFiles(403, "ben", "POST", "/content?folder=work&path=private&overwrite=true", "mine");
        myFiles(403, "ben", "POST", "/share?folder=work&path=private", "");
        ada.run("cd $TMPDIR && mkdir -m 700 moved && echo plan >moved/a && chmod 600 moved/a");
        assertThat(ada.run(work + "mv $TMPDIR/moved .")).isEmpty();
        myFiles(403, "ben", "GET", "/content?folder=work&path=moved/a", "");
        myFiles(204, "ada", "POST", "/share?folder=work&path=moved", "");
        myFiles(204, "ben", "POST", "/content?folder=work&path=moved/a&overwrite=true", "by ben");
        myFiles(403, "ben", "GET", "/content?folder=work&path=private", "");
        myFiles(413, "ben", "POST", "/copy?folder=work&path=sparse&to-folder=work", "");
        myFiles(200, "ben", "POST", "/copy?folder=work&path=sparse", "");
    }

    private static String myFiles(int status, String user, String method, String target, String body) throws Exception {
        var response = cluster.nodes().get(1).send(user, method, "/api/v1/files" + target, body);
        assertThat(response.statusCode()).as("%s: %s", target, response.body()).isEqualTo(status);
        return response.body();
    }

    private static void assertDenied(Opened session, String read) throws Exception {
        assertThat(session.run(read).lines()).hasSize(2).allMatch(line -> line.endsWith("Permission denied"));
    }

    private static void readOnlyFolderReachesAllNodes(Opened ada) throws Exception {
        List<Opened> sessions = List.of(ada, open("n2", "ada", "shell"), open("n3", "ada", "shell"));
        assertThat(upload("first").output()).contains("read-only", "5 B");
        for (Opened session : sessions) session.awaitData("first");
        assertThat(ada.run("touch $CARREL_GROUP_FOLDERS/data/new")).contains("Permission denied");
        assertThat(sessions.get(1).run("ls $CARREL_GROUP_FOLDERS")).isEqualTo("data");

        Files.write(Files.createDirectory(directory.resolve("large")).resolve("zeros"), new byte[2 << 20]);
        assertThat(upload("large", "--yes").output()).contains("1 MiB", "folders.data.size");
        cluster.nodes().getLast().kill9();
        assertThat(upload("unconfirmed").output()).contains("--yes");
        assertThat(upload("second", "--yes").status()).isZero();
        cluster.nodes().getLast().startAgain();
        cluster.awaitUp();
        for (Opened session : sessions) session.awaitData("second");
    }

    private static void membersEditEachOthersFiles(Opened ada, Opened ben) throws Exception {
        assertThat(ada.run("cd $CARREL_GROUP_FOLDERS/work && mkdir sub && echo by ada >sub/plan.txt"))
                .isEmpty();
        assertThat(first.json(ben.contents("GET", "", ""))
                        .get("content")
                        .valueStream()
                        .map(it ->
                                it.get("name").asText() + " " + it.get("type").asText()))
                .containsExactlyInAnyOrder("data directory", "work directory");
        assertThat(ben.contents("GET", "/data/week%201/second.csv", "")).contains("\"second\"");
        assertThat(ben.contents("GET", "/work/sub/plan.txt", "")).contains("by ada");
        ben.save("/work/sub/plan.txt", "by ben");
        ben.save("/work/sub/new.txt", "one ");
        ben.contents("POST", "/work/sub/new.txt/checkpoints", "");
        assertThat(
                        ada.run(
                                "cd $CARREL_GROUP_FOLDERS/work/sub && echo two >>new.txt && cp new.txt .ipynb_checkpoints/new-checkpoint.txt && touch .ipynb_checkpoints/other && cat new.txt"))
                .isEqualTo("one two");
    }
}
