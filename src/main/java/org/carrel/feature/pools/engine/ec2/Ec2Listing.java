package org.carrel.feature.pools.engine.ec2;

import java.net.InetSocketAddress;
import java.net.URI;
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
import org.carrel.feature.pools.model.Rental;
import org.carrel.feature.pools.model.RentedMachine;
import org.carrel.feature.pools.model.RentedMachine.Notes;
import org.carrel.feature.pools.model.RentedMachine.Standing;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineEngine.Found;
import org.carrel.feature.pools.service.Pools;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ec2.model.InstanceStateName;
import software.amazon.awssdk.services.ec2.model.Tag;

/// Reads what EC2 lists.
final class Ec2Listing {
    static final String OURS = "carrel:";
    /// since when it is ready, in seconds since 1970
    static final String READY = OURS + "ready";
    /// when its user last did something there, as `READY`
    static final String USED = OURS + "used";
    /// what it was launched with, from its launch on
    static final String SETTINGS = OURS + "settings";
    /// whose it is, for people and in the older service's word
    static final String USER = "userId";

    /// on each from its launch on
    static final String PURPOSE = "Purpose";

    /// `User initiated (2026-05-01 08:15:00 GMT)`. Source: EC2 API reference, "Instance", stateTransitionReason
    private static final Pattern ENDED =
            Pattern.compile(".*\\((\\d{4}-\\d{2}-\\d{2} \\d{2}:\\d{2}:\\d{2}) (?:GMT|UTC)\\)");

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");

    private final Rental rental;
    final String settings;
    private final InstantSource time;
    /// of those whose end EC2 gives no time for: when it was first seen
    private final Map<SlotToken, Instant> ends = new ConcurrentHashMap<>();
    private final Map<SlotToken, String> ready = new ConcurrentHashMap<>();

    Ec2Listing(Rental rental, InstantSource time) {
        this.rental = rental;
        this.settings = settings(rental);
        this.time = time;
    }

    /// The same for the same image, type and user data, and most probably for no others.
    private static String settings(Rental rental) {
        String all = String.join("\n", rental.image(), rental.type(), rental.userData());
        return UUID.nameUUIDFromBytes(all.getBytes(StandardCharsets.UTF_8)).toString();
    }

    Found of(SlotToken token, Instance instance) {
        Map<String, String> tags = new TreeMap<>();
        for (Tag tag : instance.tags()) tags.put(tag.key(), tag.value());
        Standing standing = standing(instance);
        // ended machines lose their tags while they are still listed, and that is no sign of a bad image
        boolean isBare = standing == Standing.ENDED && !tags.containsKey(PURPOSE);
        Notes notes = new Notes(
                tags.containsKey(READY) || isBare,
                Optional.ofNullable(tags.get(USER)).flatMap(UserId::ofClient));
        // without the tag an earlier release launched it, which says nothing against it
        boolean isOutdated = !tags.getOrDefault(SETTINGS, settings).equals(settings);
        RentedMachine rentedMachine = new RentedMachine(
                token, standing, instance.launchTime(), until(token, instance, standing), notes, isOutdated);
        Optional<Instant> readySince = time(tags.get(READY));
        readySince.ifPresent(at -> ready.put(token, text(at)));
        Optional<Instant> used = time(tags.get(USED));
        Optional<InetSocketAddress> web = at(instance, rental.web());
        tags.keySet().removeIf(key -> key.startsWith(OURS));
        Pools.Rented rented = new Pools.Rented(
                instance.instanceId(),
                instance.instanceTypeAsString(),
                instance.launchTime(),
                web.map(this::uri),
                Optional.ofNullable(instance.keyName()),
                tags);
        return new Found(
                rentedMachine, rented, rental.agent().flatMap(port -> at(instance, port)), web, readySince, used);
    }

    /// as its tag says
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

    private URI uri(InetSocketAddress web) {
        String host = web.getAddress().getHostAddress();
        return URI.create("http://" + (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + web.getPort() + "/");
    }

    private Optional<InetSocketAddress> at(Instance instance, int port) {
        return Optional.ofNullable(instance.privateIpAddress())
                .filter(address -> !address.isEmpty())
                .flatMap(address -> Ec2Engine.at(address, port, rental.endpoint()));
    }

    static Standing standing(Instance instance) {
        InstanceStateName state = instance.state().name();
        return switch (state) {
            case STOPPED -> Standing.STOPPED;
            case SHUTTING_DOWN -> Standing.ENDING;
            case TERMINATED -> Standing.ENDED;
            case PENDING, RUNNING, STOPPING, UNKNOWN_TO_SDK_VERSION -> Standing.RUNNING;
        };
    }

    private Optional<Instant> until(SlotToken token, Instance instance, Standing standing) {
        if (standing != Standing.STOPPED && standing != Standing.ENDED) {
            ends.remove(token);
            return Optional.empty();
        }
        String reason = Optional.ofNullable(instance.stateTransitionReason()).orElse("");
        Matcher told = ENDED.matcher(reason);
        return Optional.of(
                told.matches()
                        ? LocalDateTime.parse(told.group(1), TIME).toInstant(ZoneOffset.UTC)
                        : ends.computeIfAbsent(token, _ -> time.instant()));
    }

    void forget(Predicate<SlotToken> isOver) {
        ends.keySet().removeIf(isOver);
        ready.keySet().removeIf(isOver);
    }
}
