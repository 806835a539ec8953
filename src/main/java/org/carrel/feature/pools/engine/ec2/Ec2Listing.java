package org.carrel.feature.pools.engine.ec2;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineDetails;
import org.carrel.feature.pools.engine.MachineEngine.Found;
import org.carrel.feature.pools.model.MachineTemplate;
import org.carrel.feature.pools.model.RentedMachine;
import org.carrel.feature.pools.model.RentedMachine.Notes;
import org.carrel.feature.pools.model.RentedMachine.Status;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ec2.model.InstanceStateName;
import software.amazon.awssdk.services.ec2.model.Tag;

/// Converts EC2 instance descriptions to pool machines.
final class Ec2Listing {
    static final String TAG_PREFIX = "carrel:";
    /// The tag for the time at which the machine became ready, in seconds since the epoch.
    static final String READY_TAG = TAG_PREFIX + "ready";
    /// The tag for the time of the user's last activity, in seconds since the epoch.
    static final String USED_TAG = TAG_PREFIX + "used";
    /// The tag for the fingerprint of the launch settings, which is set at launch.
    static final String SETTINGS_TAG = TAG_PREFIX + "settings";
    /// The tag for the machine's user. It is informational and has the same name as in the legacy service.
    static final String USER_TAG = "userId";

    /// The tag for the pool's purpose, which is set on every machine at launch.
    static final String PURPOSE_TAG = "Purpose";

    /// Extracts the time from a text such as `User initiated (2026-05-01 08:15:00 GMT)`. Source: EC2 API reference,
    /// "Instance", stateTransitionReason.
    private static final Pattern ENDED =
            Pattern.compile(".*\\((\\d{4}-\\d{2}-\\d{2} \\d{2}:\\d{2}:\\d{2}) (?:GMT|UTC)\\)");

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");

    private final MachineTemplate template;
    final String fingerprint;
    private final InstantSource time;
    /// When each machine was first seen as stopped or terminated. Used only if EC2 does not report that time.
    private final Map<SlotToken, Instant> ends = new ConcurrentHashMap<>();
    private final Map<SlotToken, String> ready = new ConcurrentHashMap<>();

    Ec2Listing(MachineTemplate template, InstantSource time) {
        this.template = template;
        this.fingerprint = fingerprint(template);
        this.time = time;
    }

    /// Returns a fingerprint of the image, the instance type and the user data.
    private static String fingerprint(MachineTemplate template) {
        String all = String.join(
                "\n", template.instance().image(), template.instance().type(), template.userData());
        return UUID.nameUUIDFromBytes(all.getBytes(StandardCharsets.UTF_8)).toString();
    }

    Found of(SlotToken token, Instance instance) {
        Map<String, String> tags = new TreeMap<>();
        for (Tag tag : instance.tags()) tags.put(tag.key(), tag.value());
        Status status = status(instance);
        // Terminated machines lose their tags while they are still listed. That must not count as a failure of the
        // image.
        boolean hasLostTags = status == Status.ENDED && !tags.containsKey(PURPOSE_TAG);
        Notes notes = new Notes(
                tags.containsKey(READY_TAG) || hasLostTags,
                Optional.ofNullable(tags.get(USER_TAG)).flatMap(UserId::fromExternalName));
        // COMPAT(c597d6f5): A machine without the tag was launched by an earlier Carrel version and is not treated as
        // outdated.
        boolean isOutdated = !tags.getOrDefault(SETTINGS_TAG, fingerprint).equals(fingerprint);
        RentedMachine rentedMachine = new RentedMachine(
                token, status, instance.launchTime(), until(token, instance, status), notes, isOutdated);
        Optional<Instant> readySince = time(tags.get(READY_TAG));
        readySince.ifPresent(at -> ready.put(token, text(at)));
        Optional<Instant> used = time(tags.get(USED_TAG));
        Optional<InetSocketAddress> web =
                socketAddress(instance, template.ports().web());
        tags.keySet().removeIf(key -> key.startsWith(TAG_PREFIX));
        MachineDetails rented = new MachineDetails(
                instance.instanceId(),
                instance.instanceTypeAsString(),
                instance.launchTime(),
                web.map(address -> MachineDetails.uri(address, "/")),
                Optional.ofNullable(instance.keyName()),
                tags);
        return new Found(
                rentedMachine,
                rented,
                template.ports().agent().flatMap(port -> socketAddress(instance, port)),
                web,
                readySince,
                used);
    }

    /// Returns the last listed value of the machine's `READY_TAG` tag.
    Optional<String> readySince(SlotToken token) {
        return Optional.ofNullable(ready.get(token));
    }

    static String text(Instant at) {
        return Long.toString(at.getEpochSecond());
    }

    private static Optional<Instant> time(@Nullable String text) {
        return text != null && text.matches("\\d{1,11}")
                ? Optional.of(Instant.ofEpochSecond(Long.parseLong(text)))
                : Optional.empty();
    }

    private Optional<InetSocketAddress> socketAddress(Instance instance, int port) {
        return Optional.ofNullable(instance.privateIpAddress())
                .filter(address -> !address.isEmpty())
                .map(InetAddress::ofLiteral)
                .filter(address ->
                        Ec2Engine.isPlausible(address, template.provider().endpoint()))
                .map(address -> new InetSocketAddress(address, port));
    }

    static Status status(Instance instance) {
        InstanceStateName state = instance.state().name();
        return switch (state) {
            case STOPPED -> Status.STOPPED;
            case SHUTTING_DOWN -> Status.ENDING;
            case TERMINATED -> Status.ENDED;
            case PENDING, RUNNING, STOPPING, UNKNOWN_TO_SDK_VERSION -> Status.RUNNING;
        };
    }

    private Optional<Instant> until(SlotToken token, Instance instance, Status status) {
        if (status != Status.STOPPED && status != Status.ENDED) {
            ends.remove(token);
            return Optional.empty();
        }
        String reason = Optional.ofNullable(instance.stateTransitionReason()).orElse("");
        Matcher matcher = ENDED.matcher(reason);
        return Optional.of(
                matcher.matches()
                        ? LocalDateTime.parse(matcher.group(1), TIME).toInstant(ZoneOffset.UTC)
                        : ends.computeIfAbsent(token, _ -> time.instant()));
    }

    void forget(Predicate<SlotToken> isUnlisted) {
        ends.keySet().removeIf(isUnlisted);
        ready.keySet().removeIf(isUnlisted);
    }
}
