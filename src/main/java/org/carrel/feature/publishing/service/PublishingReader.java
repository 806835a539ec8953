package org.carrel.feature.publishing.service;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.config.AppReader;
import org.carrel.config.SettingScope;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSection;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Visitors;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.ApiRules;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.model.SessionMemory;

/// Reads the `publishing` section of the settings file.
public final class PublishingReader {
    public static final SettingsSection<PublishingRules> SECTION =
            new SettingsSection<>(
                    "publishing.users",
                    "publishing.groups",
                    "publishing.visitors",
                    "publishing.memory",
                    "publishing.memory-limit",
                    "publishing.max-memory",
                    "publishing.start-timeout",
                    "publishing.size",
                    "publishing.build-timeout",
                    "publishing.build-memory",
                    "publishing.max-processes",
                    "publishing.api-idle",
                    "publishing.cran",
                    "publishing.pypi") {
                @Override
                protected Map<String, SettingScope> scopes(SettingsTree.Fields top) {
                    return Map.of("publishing", SettingScope.SHARED);
                }

                @Override
                protected PublishingRules read(SectionReader top, Path base, Settings core) {
                    return PublishingReader.read(top.sectionOrEmpty("publishing"));
                }

                @Override
                protected List<String> summary(Settings settings) {
                    return settings.node().engine().isPresent()
                            ? List.of(
                                    "publishing needs a plain node (without `node.engine`) in the cluster, because publishers' code never runs on this node")
                            : List.of();
                }

                @Override
                public Settings addToDemo(Settings demo, boolean isFirstNode) {
                    return demo.with(this, PublishingRules.DEFAULT.withPublisher(new UserId("ben")));
                }
            };

    private static final Pattern REPOSITORY = Pattern.compile("(https?://[^@\\s/]+|file://)(/\\S*)?");

    private PublishingReader() {}

    private static PublishingRules read(SectionReader section) {
        PublishingRules defaults = PublishingRules.DEFAULT;
        Audience publishers = new Audience(
                Set.copyOf(section.list("users", AppReader::user).orElse(List.of())),
                section.list("groups", AppReader::group)
                        .map(Set::copyOf)
                        .orElse(defaults.publishers().groups()));
        long memory = section.bytes(
                "memory",
                SessionMemory.MIN_BYTES,
                SessionMemory.MAX_BYTES,
                defaults.demand().memoryBytes());
        Optional<Long> limit =
                section.value("memory-limit", word -> word.equals("unlimited") ? 0L : Quantities.bytes(word));
        if (limit.filter(it -> it > 0 && it < memory).isPresent())
            section.error(
                    "memory-limit",
                    "must be at least as large as the `memory` setting (" + Quantities.format(memory) + ")");
        PublishingRules rules = new PublishingRules(
                publishers,
                section.value("visitors", AppReader::visitorLimit)
                        .filter(max -> max > 0)
                        .map(Visitors::new),
                new Resources(defaults.demand().cpuMillis(), memory),
                section.has("memory"),
                limit,
                maxMemory(section, limit.orElse(memory)),
                section.duration("start-timeout", Duration.ofSeconds(1), Duration.ofHours(1), defaults.startTimeout()),
                section.bytes("size", 1L << 20, PublishingRules.MAX_SIZE_BYTES, defaults.sizeBytes()),
                section.duration("build-timeout", Duration.ofSeconds(10), Duration.ofDays(1), defaults.buildTimeout()),
                section.bytes("build-memory", 128L << 20, 1L << 50, defaults.buildMemoryBytes()),
                section.value("cran", PublishingReader::repository),
                section.value("pypi", PublishingReader::repository),
                new ApiRules(
                        section.number(
                                "max-processes",
                                1,
                                ApiRules.MAX_PROCESSES,
                                defaults.apis().maxProcesses()),
                        section.duration(
                                "api-idle",
                                Duration.ofSeconds(1),
                                Duration.ofDays(1),
                                defaults.apis().idle())));
        section.rejectUnknownKeys();
        return rules;
    }

    private static Optional<Long> maxMemory(SectionReader section, long defaultLimit) {
        Optional<Long> max = section.value("max-memory", Quantities::bytes);
        if (max.isPresent() && defaultLimit == 0)
            section.error("max-memory", "has no effect with `memory-limit: unlimited`; remove one of the two settings");
        else if (max.filter(it -> it < defaultLimit).isPresent())
            section.error(
                    "max-memory",
                    "must be at least as large as the default limit (" + Quantities.format(defaultLimit) + ")");
        return max;
    }

    /// Parses the URL of a package repository. The URL must not contain a password, because publishers' code can
    /// read it.
    private static String repository(String text) {
        String address = text.startsWith("/") ? "file://" + text : text;
        if (!REPOSITORY.matcher(address).matches())
            throw new IllegalArgumentException(
                    "must be an absolute path or a URL. The URL must not contain a user name or password");
        return address.replaceFirst("/+$", "");
    }
}
