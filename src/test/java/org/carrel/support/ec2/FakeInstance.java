package org.carrel.support.ec2;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// One instance of `FakeEc2`, together with its simulated machine.
public final class FakeInstance {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss").withZone(ZoneOffset.UTC);
    /// How long a terminated instance stays listed.
    private static final Duration LISTING_RETENTION = Duration.ofHours(1);

    /// How long a terminated instance keeps its tags. According to the EC2 user guide, "Terminate Amazon EC2
    /// instances", tags are "gradually disassociated" and may be gone "after a short while".
    private static final Duration TAG_RETENTION = Duration.ofMinutes(10);

    private static final Duration TOKEN_RETENTION = Duration.ofHours(24);

    private record Snapshot(Instant at, String state, Instant launched, String reason, Map<String, String> tags) {}

    final String id;
    final String token;
    /// The launch parameters, which are compared with later requests that have the same token.
    final Map<String, String> parameters;
    private final FakeEc2 ec2;
    private final String address;
    private final FakeEc2.BootBehavior bootBehavior;
    private final List<Snapshot> history = new ArrayList<>();
    private final Path disk;
    private Optional<FakeMachine> machine = Optional.empty();
    private int boots;
    private boolean hangs;

    FakeInstance(
            FakeEc2 ec2,
            String id,
            String address,
            String token,
            Map<String, String> parameters,
            Map<String, String> tags,
            FakeEc2.BootBehavior bootBehavior) {
        this.ec2 = ec2;
        this.id = id;
        this.address = address;
        this.token = token;
        this.parameters = parameters;
        this.bootBehavior = bootBehavior;
        try {
            this.disk = Files.createTempDirectory("fake-ec2-");
        } catch (IOException full) {
            throw new UncheckedIOException(full);
        }
        Instant now = ec2.time.instant();
        history.add(new Snapshot(now, "pending", now.truncatedTo(ChronoUnit.SECONDS), "", tags));
    }

    public String id() {
        return id;
    }

    public String address() {
        return address;
    }

    public synchronized String state() {
        return history.getLast().state();
    }

    public synchronized Map<String, String> tags() {
        return history.getLast().tags();
    }

    public String image() {
        return parameters.getOrDefault("ImageId", "");
    }

    /// Returns the hop limit for instance metadata requests, such as those for the instance's role. A container
    /// adds one hop. See "InstanceMetadataOptionsRequest" in the EC2 API reference.
    public int metadataHops() {
        return Integer.parseInt(parameters.getOrDefault("MetadataOptions.HttpPutResponseHopLimit", "1"));
    }

    /// Returns the decoded user data.
    public String userData() {
        return new String(Base64.getDecoder().decode(parameters.getOrDefault("UserData", "")), StandardCharsets.UTF_8);
    }

    public boolean isOn() {
        return List.of("pending", "running").contains(state());
    }

    private void change(String state, String reason) {
        Snapshot last = history.getLast();
        history.add(new Snapshot(ec2.time.instant(), state, last.launched(), reason, last.tags()));
    }

    synchronized void write(Map<String, String> tags) {
        Snapshot last = history.getLast();
        Map<String, String> all = new TreeMap<>(last.tags());
        all.putAll(tags);
        history.add(new Snapshot(ec2.time.instant(), last.state(), last.launched(), last.reason(), all));
    }

    /// Performs the state changes that are due. The instance first enters the running state, and responds after the
    /// boot time.
    synchronized void tick() {
        Snapshot last = history.getLast();
        if (last.state().equals("pending")) change("running", "");
        boolean isBooted = !last.launched().plus(ec2.boot()).isAfter(ec2.time.instant());
        if (!isOn() || hangs || machine.isPresent() || !isBooted || bootBehavior == FakeEc2.BootBehavior.NEVER_READY)
            return;
        if (bootBehavior == FakeEc2.BootBehavior.DIES_WHEN_READY) {
            end("Server.InternalError: Internal error on launch");
            return;
        }
        try {
            machine = Optional.of(new FakeMachine(this, ec2, last.launched(), "boot-" + boots++, disk));
        } catch (IOException taken) {
            throw new UncheckedIOException(taken);
        }
    }

    /// Sets the CPU usage, to simulate user activity.
    public void setCpuPercent(double cpuPercent) {
        synchronized (this) {
            machine.orElseThrow().setCpuPercent(cpuPercent);
        }
    }

    synchronized void start() {
        if (!state().equals("stopped")) return;
        Snapshot last = history.getLast();
        Instant now = ec2.time.instant();
        history.add(new Snapshot(now, "pending", now.truncatedTo(ChronoUnit.SECONDS), "", last.tags()));
    }

    /// Simulates a shutdown from within the instance.
    public void switchOff() {
        Thread.ofVirtual().start(() -> {
            synchronized (this) {
                if (!isOn()) return;
                off();
                change("stopped", "User initiated (" + TIME.format(ec2.time.instant()) + " GMT)");
            }
        });
    }

    synchronized void terminate() {
        if (!state().equals("terminated")) end("User initiated (" + TIME.format(ec2.time.instant()) + " GMT)");
    }

    private void end(String reason) {
        off();
        change("shutting-down", "");
        change("terminated", reason);
    }

    /// Keeps the instance running, but stops all of its services from responding.
    public synchronized void hang() {
        off();
        hangs = true;
    }

    /// Terminates the instance without a request, as a Spot interruption does.
    public synchronized void vanish() {
        off();
        if (!state().equals("terminated")) change("terminated", "Server.SpotInstanceTermination: Instance terminated");
    }

    /// Terminates the instance and deletes its files when the fake EC2 is closed.
    void remove() throws IOException {
        vanish();
        for (String left : List.of("claim.json", "claim.new")) Files.deleteIfExists(disk.resolve(left));
        Files.deleteIfExists(disk);
    }

    private void off() {
        machine.ifPresent(FakeMachine::close);
        machine = Optional.empty();
    }

    synchronized boolean isRemembered() {
        Snapshot last = history.getLast();
        return !last.state().equals("terminated")
                || last.at().plus(TOKEN_RETENTION).isAfter(ec2.time.instant());
    }

    /// Returns whether the instance matches at least one value of every filter. A filter has the form
    /// `Filter.1.Name=client-token&Filter.1.Value.1=carrel-lab-*`.
    boolean matchesFilters(Map<String, String> form) {
        for (int number = 1; form.containsKey("Filter." + number + ".Name"); number++) {
            String prefix = "Filter." + number + ".";
            String name = form.get(prefix + "Name");
            boolean fits = form.entrySet().stream()
                    .filter(entry -> entry.getKey().startsWith(prefix + "Value."))
                    .map(entry -> Pattern.quote(entry.getValue()).replace("*", "\\E.*\\Q"))
                    .anyMatch(shape -> values(name).stream().anyMatch(value -> value.matches(shape)));
            if (!fits) return false;
        }
        return true;
    }

    private Collection<String> values(String filter) {
        if (filter.startsWith("tag:")) return List.of(tags().getOrDefault(filter.substring("tag:".length()), ""));
        return switch (filter) {
            case "client-token" -> List.of(token);
            case "tag-key" -> tags().keySet();
            case "instance-state-name" -> List.of(state());
            default -> throw new IllegalStateException("no such filter here: " + filter);
        };
    }

    /// Returns the instance's XML description at the given time, or an empty string if the instance is not listed
    /// then.
    synchronized String describeAt(Instant at) {
        Snapshot shown = null;
        for (Snapshot step : history) if (!step.at().isAfter(at)) shown = step;
        if (shown == null
                || shown.state().equals("terminated")
                        && shown.at().plus(LISTING_RETENTION).isBefore(at)) return "";
        boolean isGone = shown.state().equals("terminated");
        boolean isBare = isGone && shown.at().plus(TAG_RETENTION).isBefore(at);
        StringBuilder tags = new StringBuilder();
        (isBare ? Map.<String, String>of() : shown.tags())
                .forEach((key, value) -> tags.append("<item>")
                        .append(element("key", key))
                        .append(element("value", value))
                        .append("</item>"));
        return "<item>" + element("instanceId", id) + element("imageId", parameters.get("ImageId")) + "<instanceState>"
                + element("code", "0") + element("name", shown.state()) + "</instanceState>"
                + (isGone ? "" : element("privateIpAddress", address)) + element("reason", shown.reason())
                + (parameters.containsKey("KeyName") ? element("keyName", parameters.get("KeyName")) : "")
                + element("instanceType", parameters.get("InstanceType"))
                + element("launchTime", shown.launched().toString()) + element("clientToken", token) + "<tagSet>"
                + tags + "</tagSet></item>";
    }

    private static String element(String name, String text) {
        String escaped = text.replace("&", "&amp;").replace("<", "&lt;");
        return "<" + name + ">" + escaped + "</" + name + ">";
    }
}
