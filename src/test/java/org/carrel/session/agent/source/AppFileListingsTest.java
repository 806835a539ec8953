package org.carrel.session.agent.source;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.file.FileTimeouts;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Resources;
import org.carrel.support.Await;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AppFileListingsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"app/app.R", "app/R/deep/new.R", "shared.csv"})
    void lists_the_files_again_only_after_a_change(String changed) throws Exception {
        Files.createDirectories(directory.resolve("app/R/deep"));
        Files.createSymbolicLink(directory.resolve("app/data.csv"), Files.createFile(directory.resolve("shared.csv")));
        App app = new App(
                new AppId("a"),
                new KindId("web"),
                "A",
                "",
                Optional.of(directory.resolve("app").toString()),
                List.of(),
                Map.of(),
                new Resources(50, 1 << 30),
                Audience.EVERYBODY,
                IdlePolicy.DEFAULT,
                App.DEFAULT_START_TIMEOUT);
        try (AppFileListings listings = new AppFileListings(new FileTimeouts(), Duration.ofSeconds(20))) {
            // Other tests can make the temporary directory too busy to watch for a moment.
            Await.until("a listing is reused", () -> {
                listings.retain(_ -> false);
                Set<List<String>> results = Collections.newSetFromMap(new IdentityHashMap<>());
                for (int i = 0; i < 3; i++) results.add(listings.of(app).orElseThrow());
                return results.size() == 1;
            });
            Files.writeString(directory.resolve(changed), "changed");
            Await.until(
                    "the listing is current",
                    () -> listings.of(app).orElseThrow().equals(AppFingerprint.listFiles(app)));
        }
    }
}
