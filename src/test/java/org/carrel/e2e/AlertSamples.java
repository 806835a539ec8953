package org.carrel.e2e;

import static org.carrel.e2e.RunningRelease.DIRECTORY;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.carrel.support.Await;

/// Makes a release store a lasting alert and the notification about it. An alert must last a minute, so other samples
/// are stored between [#raise] and [#awaitNotification].
final class AlertSamples {
    private static final Path INVALID_APP = DIRECTORY.resolve("apps/misspelled/carrel.yaml");

    private AlertSamples() {}

    static void raise() throws IOException {
        Files.createDirectories(INVALID_APP.getParent());
        Files.writeString(INVALID_APP, "kind: shinny\n");
    }

    static void awaitNotification() throws Exception {
        Path notifications = DIRECTORY.resolve("n/store/alert-notifications.jsonl");
        Await.until(
                "the administrators have been notified",
                Duration.ofMinutes(3),
                () -> Files.exists(notifications)
                        && Files.readString(notifications).contains("misspelled"));
    }

    static void removeCause() throws IOException {
        Files.delete(INVALID_APP);
        Files.delete(INVALID_APP.getParent());
    }
}
