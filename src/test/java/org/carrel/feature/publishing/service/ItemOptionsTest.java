package org.carrel.feature.publishing.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.carrel.feature.publishing.model.Option.KEYLESS;
import static org.carrel.feature.publishing.model.Option.ORIGINS;
import static org.carrel.feature.publishing.model.Option.RATE_LIMIT;
import static org.carrel.feature.publishing.service.PublishingFixture.asker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.carrel.feature.publishing.model.Option;
import org.carrel.feature.publishing.model.OptionValues;
import org.carrel.feature.publishing.service.Publishing.Actor;
import org.carrel.support.MergeLaws;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ItemOptionsTest {
    private static final Actor BEN = asker("ben", "publishers");
    private static final Actor ADMIN = asker("admin", "admin");
    private static final String SITE = "https://example.org";

    private PublishingFixture lab;
    private String tides;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        lab = new PublishingFixture(directory, 2, false);
        tides = lab.node(1).publishing.create(BEN, "tides", "").guid();
    }

    @AfterEach
    void close() {
        lab.close();
    }

    private OptionEditor at(int node) {
        return new OptionEditor(lab.node(node).publishing, lab.node(node).appStore, lab.node(node).options);
    }

    private void allow(String... entries) throws PublishRefusal {
        at(1).changeList(BEN, tides, "origins", List.of(entries), List.of());
    }

    private List<String> origins() {
        return at(1).memberNames(lab.node(1).appStore.find(tides).orElseThrow(), ORIGINS);
    }

    @Test
    void options_reach_other_nodes_and_survive_a_restart() throws Exception {
        allow(SITE);
        at(1).set(BEN, tides, "rate-limit", "60");
        at(1).set(BEN, tides, "keyless", "on");
        lab.restart(2);

        assertThat(at(2).options().members(tides, ORIGINS)).containsExactly(SITE);
        assertThat(at(2).options().number(tides, RATE_LIMIT)).hasValue(60);
        assertThat(at(2).options().isOn(tides, KEYLESS)).isTrue();
        at(2).set(BEN, tides, "rate-limit", "default");
        assertThat(at(1).options().number(tides, RATE_LIMIT)).isEmpty();
    }

    @Test
    void taking_away_wins_over_a_later_grant_during_a_partition() throws Exception {
        lab.node(2).isPartitioned = true;
        at(2).changeList(BEN, tides, "origins", List.of(), List.of(SITE));
        at(2).set(BEN, tides, "keyless", "off");
        allow(SITE, "http://other");
        at(1).set(BEN, tides, "keyless", "on");
        lab.node(2).isPartitioned = false;
        lab.replicate();

        assertThat(origins()).containsExactly("http://other");
        assertThat(at(1).options().isOn(tides, KEYLESS)).isFalse();
    }

    @Test
    void an_administrator_can_take_away_but_not_grant() throws Exception {
        allow(SITE);
        assertThatThrownBy(() -> at(1).set(ADMIN, tides, "keyless", "on"))
                .hasMessageContaining("only the app's owners");
        assertThatThrownBy(() -> at(1).changeList(ADMIN, tides, "origins", List.of("*"), List.of()))
                .hasMessageContaining("only the app's owners");
        at(1).changeList(ADMIN, tides, "origins", List.of(), List.of(SITE));
        assertThat(origins()).isEmpty();
    }

    @Test
    void an_item_does_not_inherit_the_entry_of_a_deleted_item_with_its_name() throws Exception {
        Publishing publishing = lab.node(1).publishing;
        String first = publishing.create(BEN, "page", "").guid();
        allow("page");
        assertThat(origins()).containsExactly("page");
        publishing.delete(BEN, first);
        String second = publishing.create(BEN, "page", "").guid();

        assertThat(origins()).isEmpty();
        assertThat(List.of(first, second)).noneMatch(it -> at(1).options().lists(tides, ORIGINS, it));
    }

    @Test
    void origins_are_stored_as_browsers_send_them() throws Exception {
        allow("HTTPS://Example.org:443/", "http://[::1]:443", "*");
        assertThat(origins()).containsExactly("*", "http://[::1]:443", SITE);
    }

    @Test
    void an_invalid_request_changes_nothing() {
        for (String entry : List.of(
                "",
                "null",
                "example.org",
                SITE + "/page",
                SITE + ":70000",
                SITE + "\n",
                "https://*.org",
                "https://a@b",
                "file://a"))
            assertThatThrownBy(() -> allow(SITE, entry), entry).hasMessageContaining("is not an origin");
        for (String value : List.of("", "0", "-1", "1000001", "99999999999", "on"))
            assertThatThrownBy(() -> at(1).set(BEN, tides, "rate-limit", value)).hasMessageContaining("from 1 to");
        assertThatThrownBy(() -> at(1).changeList(BEN, tides, "writers", List.of("*"), List.of()))
                .hasMessageContaining("is not a published item");
        assertThatThrownBy(() -> allow(IntStream.rangeClosed(0, ItemOptions.MAX_MEMBERS)
                        .mapToObj(it -> SITE + it)
                        .toArray(String[]::new)))
                .hasMessageContaining("at most 50");
        assertThat(origins()).isEmpty();
    }

    @Test
    void records_merge_in_any_order() {
        MergeLaws.check(OptionValues.NONE, OptionValues::merged, (it, by, random) -> switch (random.nextInt(3)) {
            case 0 -> it.with(KEYLESS, it.of(KEYLESS).set(random.nextBoolean(), by));
            case 1 -> it.with(RATE_LIMIT, it.of(RATE_LIMIT).set(random.nextInt(3), by));
            default -> it.with(ORIGINS, it.of(ORIGINS).set(Set.of(SITE + random.nextInt(3)), by));
        });
    }

    @Test
    void the_page_and_the_guide_describe_every_option() throws IOException {
        String messages =
                Files.readString(Path.of("src/main/resources/feature/publishing/web/messages/en.publish.json"));
        for (Option option : Option.ALL) {
            String key = "\"option." + option.name();
            assertThat(messages).contains(key + "\"", key + ".hint\"");
            if (option instanceof Option.Count) assertThat(messages).contains(key + ".default\"");
            assertThat(Path.of("docs/guide/item-options.md")).content().contains("| `" + option.name() + "` |");
        }
    }
}
