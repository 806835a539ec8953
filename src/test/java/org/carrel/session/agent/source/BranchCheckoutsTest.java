package org.carrel.session.agent.source;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Source;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which files a node offers for a branch. `GitBranchesTest` does the same with real repositories.
class BranchCheckoutsTest {
    private static final String OLD = "a".repeat(40);
    private static final String NEW = "b".repeat(40);
    private static final Source SOURCE =
            new Source("/a.git", "", List.of(), "", Optional.of(new Source.Branch("main", Optional.empty())));
    private static final App APP =
            FakeAgent.app("show", "Show", Audience.EVERYBODY).withSource(SOURCE);

    @TempDir
    Path root;

    private BranchCommits commits = BranchCommits.NONE;
    private Optional<Path> lastServed = Optional.empty();

    @Test
    void switches_to_a_prepared_commit_only_when_it_becomes_live() throws Exception {
        BranchCheckouts checkouts = open();
        choose(OLD, NEW, 0);
        checkouts.update((_, _, _, _) -> Optional.empty(), () -> true);
        assertThat(checkouts.files()).contains(directory("n1").checkout(SOURCE, OLD));
        choose(NEW, NEW, 0);
        assertThat(checkouts.files()).contains(directory("n1").checkout(SOURCE, NEW));
    }

    @Test
    void a_node_that_is_behind_offers_no_older_files() throws Exception {
        complete(root.resolve("0123"), 1);
        lastServed = Optional.of(directory("n1").checkout(SOURCE, OLD));
        choose(NEW, NEW, 0);
        BranchCheckouts checkouts = open();
        checkouts.update((_, _, _, _) -> Optional.of("unreachable"), () -> true);
        assertThat(checkouts.entry(APP).problem().map(Message::text)).contains("unreachable");
        assertThat(checkouts.status().failures()).containsOnlyKeys(NEW);
        choose(NEW, NEW, 1);
        assertThat(checkouts.status().failures())
                .as("after a request to update")
                .isEmpty();
    }

    @Test
    void the_files_of_earlier_settings_stay_in_service_until_a_commit_is_live() throws Exception {
        complete(root.resolve("0123"), 1);
        complete(directory("n1").checkout(SOURCE, OLD), 2);
        lastServed = Optional.of(root.resolve("0123"));
        assertThat(open().files()).contains(root.resolve("0123"));
    }

    @Test
    void a_restart_does_not_bring_back_the_files_of_settings_that_were_rolled_back() throws Exception {
        complete(directory("n1").checkout(SOURCE, OLD), 1);
        complete(root.resolve("0123"), 2);
        lastServed = Optional.of(directory("n1").checkout(SOURCE, OLD));
        choose(OLD, OLD, 0);
        BranchCheckouts checkouts = open();
        assertThat(checkouts.files()).isEmpty();
        checkouts.update((_, _, _, _) -> Optional.empty(), () -> true);
        assertThat(checkouts.files()).contains(directory("n1").checkout(SOURCE, OLD));
    }

    @Test
    void cancels_the_download_of_a_commit_that_was_replaced() throws Exception {
        choose(OLD, OLD, 0);
        BranchCheckouts checkouts = open();
        checkouts.update(
                (_, _, _, progress) -> {
                    choose(NEW, NEW, 0);
                    progress.accept(Message.plain("working"));
                    throw new AssertionError("the download was not cancelled");
                },
                () -> true);
        assertThat(checkouts.status().prepared()).isEmpty();
    }

    @Test
    void a_node_ignores_the_checkouts_of_other_nodes_in_a_shared_home() throws Exception {
        for (String node : List.of("n1", "n2")) complete(directory(node).checkout(SOURCE, OLD), 1);
        assertThat(directory("n1").revisions())
                .containsExactly(directory("n1").checkout(SOURCE, OLD))
                .doesNotContainAnyElementsOf(directory("n2").revisions());
    }

    @Test
    void a_checkout_does_not_displace_the_fixed_revisions_that_nodes_share() throws Exception {
        SourceDirectory shared = directory("n1");
        complete(root.resolve("0123"), 1);
        complete(shared.checkout(SOURCE, OLD), 2);
        assertThat(shared.replaceableBy(shared.checkout(SOURCE, NEW))).containsExactly(shared.checkout(SOURCE, OLD));
        SourceDirectory own = new SourceDirectory(root, Optional.empty());
        assertThat(own.replaceableBy(own.checkout(SOURCE, NEW))).contains(root.resolve("0123"));
    }

    private void choose(String live, String head, int request) {
        commits = new BranchCommits(Optional.of(live), Optional.of(head), request);
    }

    private BranchCheckouts open() {
        return new BranchCheckouts(APP, directory("n1"), () -> commits, lastServed);
    }

    private SourceDirectory directory(String node) {
        return new SourceDirectory(root, Optional.of(new NodeName(node)));
    }

    private static void complete(Path files, int second) throws IOException {
        Files.setLastModifiedTime(Files.createFile(Path.of(files + ".complete")), FileTime.fromMillis(second * 1000L));
    }
}
