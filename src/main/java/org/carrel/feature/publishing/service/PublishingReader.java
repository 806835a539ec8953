package org.carrel.feature.publishing.service;

import static org.carrel.base.yaml.ValueType.duration;
import static org.carrel.base.yaml.ValueType.flag;
import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.number;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;
import static org.carrel.base.yaml.ValueType.size;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.config.AppReader;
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

    private static final Pattern REPOSITORY = Pattern.compile("(https?://[^@\\s/]+|file://)(/\\S*)?");

    private static final Setting<Void> PUBLISHING = Setting.of("publishing", section())
            .scope(SettingScope.SHARED)
            .help("The publishers, and the limits of published apps.");
    private static final Setting<List<UserId>> USERS = PUBLISHING
            .declare("users", listOf(parsedBy(AppReader::user)))
            .help("The users who are allowed to publish apps.");
    private static final Setting<List<String>> GROUPS = PUBLISHING
            .declare("groups", listOf(parsedBy(AppReader::group)))
            .byDefault(List.copyOf(PublishingRules.DEFAULT.publishers().groups()))
            .help("The groups whose members are allowed to publish apps.");
    private static final Setting<Integer> VISITORS = PUBLISHING
            .declare("visitors", parsedBy(AppReader::visitorLimit))
            .byDefault(0, false)
            .help("Allows [public apps](visitors.md#make-a-published-app-public). A number limits the"
                    + " concurrent visitors of each app. With `true`, only the global visitor limits apply.");
    private static final Setting<Long> MEMORY = PUBLISHING
            .declare("memory", size(SessionMemory.MIN_BYTES, SessionMemory.MAX_BYTES))
            .byDefault(PublishingRules.DEFAULT.sessions().demand().memoryBytes())
            .help("The memory guaranteed to each session of a published app. Without this setting, a node with"
                    + " `node.overcommit` [reserves what the session uses](apps.md#reserve-memory).");
    private static final Setting<Long> MEMORY_LIMIT = PUBLISHING
            .declare("memory-limit", parsedBy(word -> word.equals("unlimited") ? 0L : Quantities.bytes(word)))
            .describeDefault("the value of `publishing.memory`")
            .help("The maximum memory that a session of a published app can use. Use `unlimited` for no limit.");
    private static final Setting<Long> MAX_MEMORY = PUBLISHING
            .declare("max-memory", parsedBy(Quantities::bytes))
            .describeDefault("the value of `publishing.memory-limit`")
            .help("The highest [memory limit](publishing.md#set-the-memory-limit) that an owner can set for an"
                    + " app.");
    private static final Setting<Duration> START_TIMEOUT = PUBLISHING
            .declare("start-timeout", duration(Duration.ofSeconds(1), Duration.ofHours(1)))
            .byDefault(PublishingRules.DEFAULT.sessions().startTimeout())
            .help("How long Carrel waits for a new session to respond.");
    private static final Setting<Long> SIZE = PUBLISHING
            .declare("size", size(1L << 20, PublishingRules.MAX_SIZE_BYTES))
            .byDefault(PublishingRules.DEFAULT.sizeBytes())
            .help("The maximum size of an upload. The limit applies both before and after the upload is"
                    + " unpacked. The same limit applies to each installed package.");
    private static final Setting<Duration> BUILD_TIMEOUT = PUBLISHING
            .declare("build-timeout", duration(Duration.ofSeconds(10), Duration.ofDays(1)))
            .byDefault(PublishingRules.DEFAULT.builds().timeout())
            .help("The maximum time for installing the packages and rendering the documents of one app version.");
    private static final Setting<Long> BUILD_MEMORY = PUBLISHING
            .declare("build-memory", size(128L << 20, 1L << 50))
            .byDefault(PublishingRules.DEFAULT.builds().memoryBytes())
            .help("The memory limit for each build step, such as installing one package.");
    private static final Setting<String> CRAN = PUBLISHING
            .declare("cran", parsedBy(PublishingReader::repository))
            .describeDefault("the repositories listed in the upload")
            .help("Carrel installs all R packages from this repository. The value is a URL or a directory.");
    private static final Setting<String> PYPI = PUBLISHING
            .declare("pypi", parsedBy(PublishingReader::repository))
            .describeDefault("pip's default index")
            .help("Carrel installs Python packages from this package index. The value is a URL or a directory.");
    private static final Setting<Integer> MAX_PROCESSES = PUBLISHING
            .declare("max-processes", number(1, ApiRules.MAX_PROCESSES))
            .byDefault(PublishingRules.DEFAULT.apis().maxProcesses())
            .help("The highest maximum that an owner can choose for one API, from {range}.");
    private static final Setting<Duration> API_IDLE = PUBLISHING
            .declare("api-idle", duration(Duration.ofSeconds(1), Duration.ofDays(1)))
            .byDefault(PublishingRules.DEFAULT.apis().idle())
            .help("How long a process keeps running after it was last needed, from {range}.");
    private static final Setting<Boolean> CONTENT_KEYS = PUBLISHING
            .declare("content-keys", flag())
            .byDefault(PublishingRules.DEFAULT.contentKeys())
            .help("Whether published content gets an API key. With `false`, the keys of running processes stop"
                    + " working too.");

    public static final SettingsSection<PublishingRules> SECTION = new SettingsSection<>(PUBLISHING) {

        @Override
        protected PublishingRules read(SectionReader top, Path base, Settings core) {
            return PublishingReader.read(top.sectionOrEmpty(PUBLISHING));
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

    private PublishingReader() {}

    private static PublishingRules read(SectionReader section) {

        Audience publishers = new Audience(Set.copyOf(section.get(USERS)), Set.copyOf(section.get(GROUPS)));
        long memory = section.get(MEMORY);
        Optional<Long> limit = section.find(MEMORY_LIMIT);
        if (limit.filter(it -> it > 0 && it < memory).isPresent())
            section.error(
                    MEMORY_LIMIT,
                    "must be at least as large as the `memory` setting (" + Quantities.format(memory) + ")");
        PublishingRules rules = new PublishingRules(
                publishers,
                Optional.of(section.get(VISITORS)).filter(max -> max > 0).map(Visitors::new),
                new PublishingRules.Sessions(
                        new Resources(
                                PublishingRules.DEFAULT.sessions().demand().cpuMillis(), memory),
                        section.has(MEMORY),
                        limit,
                        maxMemory(section, limit.orElse(memory)),
                        section.get(START_TIMEOUT)),
                section.get(SIZE),
                new PublishingRules.Builds(
                        section.get(BUILD_TIMEOUT), section.get(BUILD_MEMORY), section.find(CRAN), section.find(PYPI)),
                new ApiRules(section.get(MAX_PROCESSES), section.get(API_IDLE)),
                section.get(CONTENT_KEYS));
        section.rejectUnknownKeys();
        return rules;
    }

    private static Optional<Long> maxMemory(SectionReader section, long defaultLimit) {
        Optional<Long> max = section.find(MAX_MEMORY);
        if (max.isPresent() && defaultLimit == 0)
            section.error(MAX_MEMORY, "has no effect with `memory-limit: unlimited`; remove one of the two settings");
        else if (max.filter(it -> it < defaultLimit).isPresent())
            section.error(
                    MAX_MEMORY,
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
