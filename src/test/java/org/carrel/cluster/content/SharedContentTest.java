package org.carrel.cluster.content;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.cluster.Node;
import org.carrel.cluster.view.View;
import org.carrel.config.SharedSettings;
import org.carrel.domain.Digest;
import org.carrel.domain.content.RetryPace;
import org.carrel.support.Await;
import org.carrel.support.FakeNode;
import org.carrel.support.TestClock;
import org.carrel.support.TestContent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedContentTest {
    @TempDir
    Path directory;

    private final TestClock clock = new TestClock();
    private final List<Node> peers = new CopyOnWriteArrayList<>();
    private final AtomicInteger requests = new AtomicInteger();
    private final CompletableFuture<Boolean> mayRespond = new CompletableFuture<>();
    private SharedContent content;

    private final class Peer extends FakeNode implements ContentSource {
        final SharedContent files = TestContent.in(directory.resolve("peer" + peers.size()));
        volatile boolean isSlow;

        Peer() throws IOException {
            peers.add(this);
        }

        @Override
        public Optional<byte[]> piece(ContentArea area, Digest digest, long offset) throws IOException {
            requests.incrementAndGet();
            if (isSlow) mayRespond.join();
            return files.local().piece(digest, offset);
        }
    }

    @BeforeEach
    void open() throws IOException {
        var cluster = new ContentPeers(() -> View.EMPTY, ContentPeers.NONE.nodes(), () -> peers);
        content = new SharedContent(
                ContentArea.REVISIONS, new ArchiveStore(directory.resolve("own"), 0), () -> cluster, clock);
    }

    @AfterEach
    void close() {
        content.close();
    }

    @Test
    void a_node_that_lists_no_member_yet_downloads_archives_from_the_nodes_that_it_follows() throws Exception {
        Digest digest = new Peer().files.put(new byte[] {1});
        var cluster = new ContentPeers(() -> View.EMPTY, ContentPeers.NONE.nodes(), () -> peers);
        var files = new ArchiveStore(directory.resolve("archives"), 0);
        try (var archives = new SharedContent(ContentArea.ARCHIVES, files, () -> cluster, clock)) {
            assertThat(archives.fetch(digest)).hasBinaryContent(new byte[] {1});
        }
    }

    @Test
    void a_gateway_downloads_no_settings_that_are_too_large_to_read() throws Exception {
        assertThat(ContentArea.GATEWAY_SETTINGS.maxBytes()).isEqualTo(SharedSettings.MAX_BYTES);
        Digest tooLarge = new Peer().files.put(new byte[SharedSettings.MAX_BYTES + 1]);
        var cluster = new ContentPeers(() -> View.EMPTY, ContentPeers.NONE.nodes(), () -> peers);
        var files = new ArchiveStore(directory.resolve("gateways"), 0);
        try (var settings = new SharedContent(ContentArea.GATEWAY_SETTINGS, files, () -> cluster, clock)) {
            assertThatThrownBy(() -> settings.fetch(tooLarge)).isInstanceOf(IOException.class);
            assertThat(directory.resolve("gateways")).isEmptyDirectory();
        }
    }

    @Test
    void a_corrupt_copy_leaves_nothing_behind_and_the_next_node_is_asked() throws Exception {
        byte[] bytes = new byte[ArchiveStore.MAX_PIECE_BYTES];
        SharedContent damaged = new Peer().files;
        Digest digest = damaged.put(bytes);
        Files.write(damaged.path(digest), new byte[] {1}, StandardOpenOption.WRITE);
        assertThatThrownBy(() -> content.fetch(digest)).hasMessageContaining("corrupt");
        assertThatThrownBy(() -> content.isReady(List.of(digest))).hasMessageContaining("corrupt");
        assertThatThrownBy(() -> content.read(digest, bytes.length, Optional.empty()))
                .hasMessageContaining("corrupt");
        assertThat(directory.resolve("own")).isEmptyDirectory();

        new Peer().files.put(bytes);
        assertThat(Files.readAllBytes(content.fetch(digest))).isEqualTo(bytes);
    }

    @Test
    void a_failed_download_is_retried_and_so_are_the_files_that_it_lists() throws Exception {
        SharedContent other = new Peer().files;
        Digest listed = other.put(new byte[] {1});
        Digest index = ArchiveStore.digest("");
        content.fetchIfDue(index, RetryPace.URGENT);
        AtomicInteger rounds = new AtomicInteger();
        content.add("user", RetryPace.URGENT, () -> {
            rounds.incrementAndGet();
            return content.has(index) ? List.of(index, listed) : List.of(index);
        });
        Await.until("the first round", () -> rounds.get() > 0);
        assertThat(requests).hasValue(1);
        other.put(new byte[0]);
        clock.advance(Duration.ofSeconds(1));
        Await.until("the download", () -> content.has(listed));
    }

    @Test
    void concurrent_callers_share_one_download() throws Exception {
        Peer peer = new Peer();
        peer.isSlow = true;
        Digest digest = peer.files.put(new byte[] {1});
        List<FutureTask<Path>> callers = Stream.generate(() -> new FutureTask<>(() -> content.fetch(digest)))
                .limit(3)
                .toList();
        List<Thread> threads = callers.stream().map(Thread::startVirtualThread).toList();
        Await.until("all callers wait", () -> threads.stream().allMatch(it -> it.getState() == Thread.State.WAITING));
        mayRespond.complete(true);
        for (FutureTask<Path> caller : callers) assertThat(caller.get()).exists();
        assertThat(requests).hasValue(1);
    }

    @Test
    void nothing_is_deleted_while_features_are_still_opening() throws Exception {
        Digest needed = content.put(new byte[] {1});
        content.put(new byte[] {2});
        content.add("early", RetryPace.STEADY, List::of);
        deleteWhatIsPossible();
        content.add("late", RetryPace.STEADY, () -> List.of(needed));
        content.allowCleanup();
        deleteWhatIsPossible();
        assertThat(content.local().all()).containsExactly(needed);
        assertThatThrownBy(() -> content.add("too late", RetryPace.STEADY, List::of))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void the_files_of_an_inactive_feature_are_kept() throws Exception {
        Digest digest = content.put(new byte[] {1});
        content.allowCleanup();
        content.cleanUp(Instant.MAX);
        assertThat(content.path(digest)).exists();
    }

    @Test
    void nothing_is_deleted_if_a_user_cannot_say_what_it_needs() throws Exception {
        Digest digest = content.put(new byte[] {1});
        content.add("damaged", RetryPace.STEADY, () -> {
            throw new IOException("unreadable");
        });
        content.allowCleanup();
        assertThatThrownBy(this::deleteWhatIsPossible).hasMessage("unreadable");
        assertThat(content.path(digest)).exists();
    }

    @Test
    void a_file_that_is_needed_or_requested_during_the_cleanup_is_kept() throws Exception {
        Digest needed = content.put(new byte[] {1});
        Digest storedAgain = content.put(new byte[] {2});
        content.put(new byte[] {3});
        Set<Digest> needs = ConcurrentHashMap.newKeySet();
        Runnable changed = content.add("asked first", RetryPace.STEADY, () -> needs);
        Thread cleaner = Thread.currentThread();
        content.add("asked second", RetryPace.STEADY, () -> {
            if (Thread.currentThread().equals(cleaner) && needs.add(needed)) {
                changed.run();
                content.put(new byte[] {2});
            }
            return List.of();
        });
        content.allowCleanup();
        content.cleanUp(Instant.MAX);
        assertThat(content.local().all()).containsExactlyInAnyOrder(needed, storedAgain);
    }

    private void deleteWhatIsPossible() throws IOException {
        content.cleanUp(Instant.MAX);
        content.discard(content.local().all());
    }
}
