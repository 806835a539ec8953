package org.carrel.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class BackgroundTaskTest {
    @Test
    void the_task_starts_before_its_result_is_requested() throws Exception {
        CountDownLatch working = new CountDownLatch(1);
        BackgroundTask<String> ahead = BackgroundTask.start("ahead", () -> {
            working.countDown();
            return "done";
        });
        working.await();
        assertThat(ahead.result()).isEqualTo("done");
    }

    @Test
    void requesting_the_result_rethrows_the_tasks_exception() {
        BackgroundTask<String> broken = BackgroundTask.start("ahead", () -> {
            throw new IOException("no such disk");
        });
        assertThatThrownBy(broken::result).isInstanceOf(IOException.class).hasMessage("no such disk");
        BackgroundTask<String> bug = BackgroundTask.start("ahead", () -> {
            throw new IllegalArgumentException("odd");
        });
        assertThatThrownBy(bug::result).isInstanceOf(IllegalArgumentException.class);
    }
}
