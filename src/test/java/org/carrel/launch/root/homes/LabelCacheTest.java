package org.carrel.launch.root.homes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.user.AccountId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LabelCacheTest {
    private static final HomeLabel FIRST = HomeLabel.NONE.with(new AccountId("ada~0"));
    private static final HomeLabel SECOND = HomeLabel.NONE.with(new AccountId("ada~1"));

    private final Instant beforeWrite = Instant.now();
    private final Instant muchLater = beforeWrite.plusSeconds(3600);
    private HomeLabels labels;
    private LabelCache cache;

    @BeforeEach
    void writeLabel(@TempDir Path homes) throws IOException {
        labels = new HomeLabels(homes);
        cache = new LabelCache(homes, labels);
        labels.write("ada", FIRST);
    }

    @Test
    void an_unchanged_label_is_read_once() throws IOException {
        assertThat(cache.read("ada", muchLater)).isEqualTo(FIRST).isSameAs(cache.read("ada", muchLater));
    }

    @Test
    void a_label_that_was_just_written_is_read_every_time() throws IOException {
        assertThat(cache.read("ada", beforeWrite)).isNotSameAs(cache.read("ada", beforeWrite));
    }

    @Test
    void a_replaced_or_deleted_label_is_noticed() throws IOException {
        cache.read("ada", muchLater);
        labels.write("ada", SECOND);
        assertThat(cache.read("ada", muchLater)).isEqualTo(SECOND);
        labels.write("ada", HomeLabel.NONE);
        assertThat(cache.read("ada", muchLater)).isEqualTo(HomeLabel.NONE);
    }
}
