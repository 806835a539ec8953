package org.carrel.launch.root;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Visitor;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that a visitor leaves no files behind and does not keep a uid. Only 10,000 uids are available.
@Needs(Needs.Thing.ROOT)
class VisitorWorkloadTest {
    @TempDir
    Path temporary;

    @Test
    void ending_a_visitors_session_deletes_the_home_and_releases_the_uid() throws Exception {
        SessionDirectory.chmod(temporary, 0711);
        Directories directories = Directories.below(temporary.resolve("state"), temporary.resolve("run"));
        Files.createDirectories(temporary.resolve("state"));
        Path uids = temporary.resolve("state/uids");
        FileOwner gateway = new FileOwner(69_999, 69_999);
        try (ProcessLauncher launcher = ProcessLauncher.of(
                directories, LocalProcessControl.ofRoot(directories, gateway, new Uids(uids), Cgroups.none()))) {
            SessionId id = LauncherContract.newId();
            Handle handle = launcher.launch(new LaunchSpec(
                    id,
                    new Visitor(id.value()),
                    List.of("sh", "-c", "echo mine > \"$HOME/file\"; echo kept; exec sleep 600"),
                    Map.of(),
                    "",
                    new Endpoint.Unix(directories.socketDirectory(id) + "/s"),
                    Map.of(),
                    ResourceLimits.NONE));
            Await.until("the file", () -> Files.readString(launcher.log(id)).contains("kept"));
            assertThat(files("file")).hasSize(1);
            assertThat(Files.readString(uids)).contains("_visitor." + id);
            launcher.clean(id, handle);
            assertThat(files("file")).isEmpty();
            launcher.forget(id);
            assertThat(Files.readString(uids)).doesNotContain("_visitor");
            assertThat(files(id.value())).isEmpty();
            assertThat(directories.homes()).isEmptyDirectory();
        }
    }

    private List<Path> files(String name) throws Exception {
        try (Stream<Path> all = Files.walk(temporary)) {
            return all.filter(it -> it.getFileName().toString().equals(name)).toList();
        }
    }
}
