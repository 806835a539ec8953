package org.carrel.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Answer.File.Use;
import org.carrel.base.http.ServedTree;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.support.DirectoryTree;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawClient;
import org.carrel.gateway.support.RawClient.Reply;
import org.carrel.gateway.support.Scripts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the file server for documents and pins. A test's requests share a connection, which checks their framing.
class FileServerTest {
    private static final String TEXT = "abcdefghijk".repeat(50_000);
    private static final String GZIP = "Accept-Encoding: gzip, br";

    @TempDir
    Path directory;

    private GatewayFixture gateway;
    private RawClient client;
    private volatile ServedTree tree;
    private volatile Use use = Use.PAGE;
    private volatile boolean isAllowed = true;

    @BeforeEach
    void open() throws IOException {
        open(1);
    }

    private void open(int concurrentPages) throws IOException {
        tree = new DirectoryTree(directory, "");
        GatewayLimits limits = new GatewayLimits(
                GatewayLimits.Sizes.DEFAULT,
                new GatewayLimits.Counts(9, 9, 999, concurrentPages, 1, 1, 1),
                GatewayLimits.Timeouts.DEFAULT);
        gateway = new GatewayFixture(GatewayFixture.settings(limits))
                .withPortal(request -> request.head().path().equals("/portal")
                        ? Answer.empty(204)
                        : new Answer.File(tree, request.head().path(), use, () -> isAllowed));
        client = gateway.client();
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        gateway.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 550_000})
    void ranges_are_served_from_memory_and_from_the_disk(int size) throws Exception {
        String text = TEXT.substring(0, size);
        write("a.txt", text);
        Reply part = get("/a.txt", "Range: bytes=2-4", GZIP);
        assertThat(part.head()).contains("HTTP/1.1 206", "Content-Range: bytes 2-4/" + size);
        assertThat(part.body()).isEqualTo("cde");
        for (String rest : List.of("7-", "7-99999999999", "-" + (size - 7)))
            assertThat(get("/a.txt", "Range: bytes=" + rest).body()).isEqualTo(text.substring(7));
        for (String whole : List.of("4-2", "0-1,3-4", "x", "-", "-99999999", "9".repeat(30) + "-"))
            assertThat(get("/a.txt", "Range: bytes=" + whole).body()).isEqualTo(text);
        assertThat(client.send(request("HEAD", "/a.txt")).reply(true).head())
                .contains("Content-Length: " + size, "Accept-Ranges: bytes");
        for (String outside : List.of(size + "-", "-0"))
            assertThat(get("/a.txt", "Range: bytes=" + outside).head()).contains("HTTP/1.1 416", "bytes */" + size);
    }

    @Test
    void a_client_never_keeps_or_continues_a_replaced_file() throws Exception {
        tree = version("one");
        String tag = get("/").header("ETag").orElseThrow();
        assertThat(get("/", "If-None-Match: \"x\", W/" + tag).head()).contains("HTTP/1.1 304", "private, no-cache");
        assertThat(get("/", "Range: bytes=1-", "If-Range: " + tag, "If-Match: " + tag)
                        .body())
                .isEqualTo("ne");
        tree = version("two");
        assertThat(get("/", "If-None-Match: " + tag).body()).isEqualTo("two");
        assertThat(get("/", "Range: bytes=1-", "If-Range: " + tag).body()).isEqualTo("two");
        assertThat(get("/", "Range: bytes=1-", "If-Match: " + tag).status()).isEqualTo(412);
    }

    @Test
    void text_is_compressed_once_for_the_clients_that_accept_gzip() throws Exception {
        write("a.html", TEXT);
        write("a.png", TEXT);
        String tag = get("/a.html", GZIP).header("ETag").orElseThrow();
        assertThat(get("/a.html", "Accept-Encoding: gzip;q=0").body()).isEqualTo(TEXT);
        assertThat(get("/a.html", "Range: bytes=9-", "If-Range: " + tag).body()).isEqualTo(TEXT);
        assertThat(get("/a.png", GZIP).body()).isEqualTo(TEXT);
        Files.delete(directory.resolve("a.html"));
        Reply cached = get("/a.html", GZIP);
        assertThat(cached.head()).contains("Content-Encoding: gzip", "Vary: Accept-Encoding");
        assertThat(Scripts.gunzip(cached.body())).isEqualTo(TEXT);
    }

    @Test
    void a_page_keeps_its_own_character_set() throws Exception {
        write("latin.html", "<meta charset='iso-8859-1'>" + TEXT);
        write("plain.html", "charset=latin1");
        assertThat(get("/latin.html").header("Content-Type")).contains("text/html");
        assertThat(get("/latin.html", GZIP).header("Content-Type")).contains("text/html");
        assertThat(get("/plain.html").header("Content-Type")).contains("text/html; charset=utf-8");
    }

    @Test
    void hidden_files_and_folder_listings_are_not_served() throws Exception {
        for (String name : List.of(".env", "manifest.json", "carrel.yaml", "a/.git/config")) write(name, "secret");
        for (String name : List.of(
                ".env",
                "%2eenv",
                "manifest.json",
                "manifest.json/",
                "carrel.yaml",
                "a/.git/config",
                "a/",
                "",
                "%ff",
                "x".repeat(5000))) assertThat(get("/" + name).status()).as(name).isEqualTo(404);
        assertThat(client.exchange(request("DELETE", "/a")).head()).contains("HTTP/1.1 405", "Allow: GET, HEAD");
    }

    @Test
    void a_browser_is_redirected_to_where_relative_links_work() throws Exception {
        write("x/a +b/index.html", "page");
        tree = new DirectoryTree(directory, "x/a +b/index.html");
        assertThat(get("/?q=1").header("Location")).contains("./x/a%20%2Bb/index.html?q=1");
        assertThat(get("/x/a%20+b").header("Location")).contains("./a%20%2Bb/");
        assertThat(get("/x/a%20%2Bb/").body()).isEqualTo("page");
        use = Use.WITH_KEY;
        assertThat(get("/").body()).isEqualTo("page");
    }

    @Test
    void a_start_file_that_is_not_html_keeps_its_name_and_type() throws Exception {
        var types = Map.of(
                "docx",
                "wordprocessingml",
                "PPTX",
                "presentationml",
                "pdf",
                "application/pdf",
                "rds",
                "octet-stream",
                "svg",
                "image/svg+xml",
                "mp4",
                "video/mp4",
                "webp",
                "image/webp");
        for (var type : types.entrySet()) {
            String name = "Report #1." + type.getKey();
            write(name, "");
            tree = new DirectoryTree(directory, name);
            assertThat(get("/").head()).contains(type.getValue(), "inline;", "UTF-8''Report%20%231." + type.getKey());
        }
        tree = new DirectoryTree(directory, "Report #1.docx");
        assertThat(get("/", "Sec-Fetch-Dest: document").header("Location")).contains("./Report%20%231.docx");
    }

    @Test
    void a_file_that_was_cached_for_a_page_is_still_sandboxed_on_the_portals_host() throws Exception {
        for (String name : List.of("a.js", "a.mjs", "a.css")) {
            write(name, "code");
            use = Use.PAGE;
            assertThat(get("/" + name).head()).doesNotContain("sandbox", "attachment", "text/plain");
            use = Use.WITH_KEY;
            assertThat(get("/" + name).head()).contains("sandbox", "attachment").doesNotContain("text/plain");
            use = Use.SANDBOXED;
            assertThat(get("/" + name).head()).contains("sandbox", "attachment", "text/plain", "nosniff");
        }
        assertThat(get("/none").body()).contains("\"code\":4", "\"error\":\"file not found\"");
    }

    @Test
    void a_wait_for_another_node_blocks_no_page_and_its_failure_is_not_remembered() throws Exception {
        RemoteTree remote = new RemoteTree(version("new").id());
        tree = remote;
        client.send(request("GET", "/"));
        remote.awaitRequest();
        try (RawClient other = gateway.client()) {
            assertThat(other.exchange(request("GET", "/portal")).status()).isEqualTo(204);
        }
        remote.results.add(List.of());
        assertThat(client.reply().head()).contains("HTTP/1.1 503", "Retry-After");
        for (String arrived : List.of("old", "new")) {
            remote.results.add(List.of(version(arrived)));
            assertThat(get("/").body()).isEqualTo(arrived);
        }
    }

    @Test
    void an_item_whose_files_are_missing_leaves_lookups_for_other_items() throws Exception {
        close();
        open(2);
        RemoteTree remote = new RemoteTree("one");
        tree = remote;
        client.send(request("GET", "/"));
        remote.awaitRequest();
        RemoteTree ofSameItem = new RemoteTree("two");
        ofSameItem.results.add(List.of(version("two")));
        try (RawClient second = gateway.client();
                RawClient third = gateway.client()) {
            tree = ofSameItem;
            assertThat(second.exchange(request("GET", "/")).status()).isEqualTo(503);
            tree = version("other");
            assertThat(third.exchange(request("GET", "/")).body()).isEqualTo("other");
        }
        remote.results.add(List.of(version("one")));
        assertThat(client.reply().body()).isEqualTo("one");
        tree = ofSameItem;
        assertThat(get("/").body()).isEqualTo("two");
    }

    @Test
    void a_file_that_was_requested_with_a_key_may_not_be_stored() throws Exception {
        tree = version("one");
        String tag = get("/").header("ETag").orElseThrow();
        use = Use.WITH_KEY;
        assertThat(get("/").header("Cache-Control")).contains("no-store");
        assertThat(get("/", "If-None-Match: " + tag).head()).contains("HTTP/1.1 304", "no-store");
    }

    @Test
    void a_reader_who_loses_access_while_waiting_gets_no_file() throws Exception {
        RemoteTree remote = new RemoteTree("remote");
        tree = remote;
        client.send(request("GET", "/"));
        remote.awaitRequest();
        isAllowed = false;
        remote.results.add(List.of(version("secret")));
        assertThat(client.reply().status()).isEqualTo(403);
    }

    @ParameterizedTest
    @ValueSource(strings = {"audience", "sign-out", "deletion"})
    void a_long_download_ends_with_the_access_or_the_file(String change) throws Exception {
        Path large = directory.resolve("large");
        try (RandomAccessFile sparse = new RandomAccessFile(large.toFile(), "rw")) {
            sparse.setLength(64 << 20);
        }
        client.send(request("GET", "/large", "Connection: close")).in().skipNBytes(100_000);
        switch (change) {
            case "audience" -> isAllowed = false;
            case "sign-out" -> gateway.signOut("ada");
            default -> Files.delete(large);
        }
        assertThat(client.readToEnd().length()).isLessThan(40 << 20);
    }

    /// @param results the files that arrive for each request, or an empty list for a failure
    private record RemoteTree(String id, Semaphore requests, BlockingQueue<List<ServedTree>> results)
            implements ServedTree {
        RemoteTree(String id) {
            this(id, new Semaphore(0), new LinkedBlockingQueue<>());
        }

        @Override
        public String item() {
            return "remote";
        }

        @Override
        public Local open() throws IOException, InterruptedException {
            requests.release();
            List<ServedTree> result = results.take();
            if (result.isEmpty()) throw new IOException("no node has the files");
            return result.getFirst().open();
        }

        void awaitRequest() throws InterruptedException {
            assertThat(requests.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    private ServedTree version(String text) throws IOException {
        write(text + "/index.html", text);
        return new DirectoryTree(directory.resolve(text), "");
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        Files.writeString(directory.resolve(name), text);
    }

    private Reply get(String path, String... headers) throws IOException {
        return client.exchange(request("GET", path, headers));
    }

    private String request(String method, String path, String... headers) {
        StringBuilder head = new StringBuilder(method + " " + path + " HTTP/1.1\r\nHost: " + gateway.portal());
        for (String header : headers) head.append("\r\n").append(header);
        return head + "\r\nCookie: carrel_user=ada\r\n\r\n";
    }
}
