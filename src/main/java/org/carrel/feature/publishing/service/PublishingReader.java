package org.carrel.feature.publishing.service;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.SectionReader;
import org.carrel.config.AppReader;
import org.carrel.domain.app.Audience;
import org.carrel.domain.machine.Resources;
import org.carrel.feature.publishing.model.PublishingRules;

/// Reads the section `publishing`.
public final class PublishingReader {
    private static final Pattern REPOSITORY = Pattern.compile("(https?://[^@\\s/]+|file://)(/\\S*)?");

    private PublishingReader() {}

    public static PublishingRules read(SectionReader section) {
        PublishingRules usual = PublishingRules.USUAL;
        Audience publishers = new Audience(
                Set.copyOf(section.list("users", AppReader::user).orElse(List.of())),
                section.list("groups", AppReader::group)
                        .map(Set::copyOf)
                        .orElse(usual.publishers().groups()));
        long memory =
                section.bytes("memory", 16L << 20, 1L << 50, usual.demand().memoryBytes());
        Optional<Long> limit =
                section.value("memory-limit", word -> word.equals("unlimited") ? 0L : Quantities.bytes(word));
        if (limit.filter(it -> it > 0 && it < memory).isPresent())
            section.error(
                    "memory-limit",
                    "must be at least as large as the `memory` setting (" + Quantities.words(memory) + ")");
        PublishingRules rules = new PublishingRules(
                publishers,
                new Resources(usual.demand().cpuMillis(), memory),
                limit,
                section.duration("start-timeout", Duration.ofSeconds(1), Duration.ofHours(1), usual.startTimeout()),
                section.bytes("size", 1L << 20, PublishingRules.SIZE_MOST, usual.sizeBytes()),
                section.duration("build-timeout", Duration.ofSeconds(10), Duration.ofDays(1), usual.buildTimeout()),
                section.bytes("build-memory", 128L << 20, 1L << 50, usual.buildMemoryBytes()),
                section.value("cran", PublishingReader::repository),
                section.value("pypi", PublishingReader::repository));
        section.done();
        return rules;
    }

    /// Publishers' code runs where the address is used, so it can't hold a password.
    private static String repository(String text) {
        String address = text.startsWith("/") ? "file://" + text : text;
        if (!REPOSITORY.matcher(address).matches())
            throw new IllegalArgumentException(
                    "must be an absolute path or a URL. The URL must not contain a user name or password");
        return address.replaceFirst("/+$", "");
    }
}
