package org.carrel.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class StartExceptionTest {
    @Test
    void file_system_exceptions_become_readable_messages() {
        assertThat(messageOf(new AccessDeniedException("/etc/carrel/users")))
                .isEqualTo("/etc/carrel/users: permission denied for user " + System.getProperty("user.name"));
        assertThat(messageOf(new NoSuchFileException("/srv/x"))).isEqualTo("file or directory not found: /srv/x");
        assertThat(messageOf(new FileSystemException("/srv/x", null, "Read-only file system")))
                .isEqualTo("/srv/x: Read-only file system");
    }

    @Test
    void a_readable_message_is_kept_unchanged() {
        assertThat(messageOf(new IOException("the privileged starter did not come up")))
                .isEqualTo("the privileged starter did not come up");
    }

    @Test
    void an_exception_without_a_useful_message_is_reported_with_its_class_name() {
        assertThat(messageOf(new IOException())).isEqualTo("java.io.IOException");
        assertThat(messageOf(new IllegalStateException("odd")))
                .isEqualTo("java.lang.IllegalStateException: odd; set CARREL_LOG_LEVEL=debug to see the stack trace");
    }

    @Test
    void names_the_log_file_after_the_cause() {
        Path log = Path.of("/srv/demo/output");
        String expected = "carrel: not started: no disk\ncarrel: the log is in /srv/demo/output";
        assertThat(StartException.of(new IOException("no disk"), log)).hasMessage(expected);
        assertThat(StartException.of(new StartException("no disk"), log)).hasMessage(expected);
    }

    private static String messageOf(Exception cause) {
        StartException exception = StartException.of(cause);
        assertThat(exception).hasCause(cause);
        assertThat(exception.getMessage()).startsWith("carrel: not started: ");
        return exception.getMessage().substring("carrel: not started: ".length());
    }
}
