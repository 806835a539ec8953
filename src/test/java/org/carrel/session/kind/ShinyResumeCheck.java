package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;

/// Checks that a page of the test app in `link/wire` resumes after losing its connection. Session tests use this class.
public final class ShinyResumeCheck {
    public static final Path APP = Path.of("src/test/resources/link/wire");

    private ShinyResumeCheck() {}

    public static void assertResumes(Path socket) throws IOException {
        try (LinkedPage page = new LinkedPage(dial(socket))) {
            page.hello();
            page.input("burst", "100");
            page.until("{\"tick\":\"30\"}");
            page.disconnect();
            assertThat(page.resume(dial(socket))).startsWith("h 1 resumed");
            page.until("{\"tick\":\"100\"}");
            page.input("say", "\"after\"");
            page.until("\"said\":\"after\"");
        }
    }

    private static UnixWebSocket dial(Path socket) throws IOException {
        return new UnixWebSocket(socket, "/websocket/?carrel-link=1");
    }
}
