package org.carrel.peer.rpc;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.cluster.view.SafeStartReport;
import org.carrel.cluster.view.Sample;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.StopEffect;
import org.carrel.domain.text.Message;
import org.carrel.peer.rpc.NodeMessages.SampleJson;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the usage samples of sessions. A node sends only its latest samples, and the receiving node
/// keeps the history.
final class RemoteSamples {
    private static final int MAX_HISTORY_SIZE = 60;
    private static final int MAX_PROJECT_LENGTH = 200;

    private RemoteSamples() {}

    static Map<String, SampleJson> toJson(Map<SessionId, Sample> samples) {
        Map<String, SampleJson> json = new HashMap<>();
        samples.forEach((id, sample) -> json.put(id.value(), toJson(sample)));
        return json;
    }

    private static SampleJson toJson(Sample sample) {
        Optional<Instant> stopsAt = switch (sample.verdict()) {
            case IdleVerdict.Keep keep -> Optional.of(keep.stopsAt()).filter(at -> !at.equals(Instant.MAX));
            case IdleVerdict.Warn warn -> Optional.of(warn.stopsAt());
            case IdleVerdict.Stop stop -> Optional.empty();
        };
        String verdict = switch (sample.verdict()) {
            case IdleVerdict.Keep keep -> "keep";
            case IdleVerdict.Warn warn -> "warn";
            case IdleVerdict.Stop stop -> "stop";
        };
        return new SampleJson(
                sample.cpuPercent(),
                sample.memoryBytes(),
                sample.connections(),
                sample.lastInput(),
                verdict,
                sample.verdict().reason(),
                stopsAt.orElse(null),
                sample.project().orElse(null),
                sample.verdict().stopsAnyway(),
                sample.stopEffect() == StopEffect.LOSES
                        ? null
                        : sample.stopEffect().name(),
                sample.isOutdated() ? Boolean.TRUE : null,
                sample.safeStart().map(SafeStartReport::file).orElse(null),
                sample.safeStart().map(SafeStartReport::isOffer).orElse(null));
    }

    /// Combines the samples from another node with their history.
    /// @param received the received samples, or null if none were requested
    /// @param previous the previous samples from the same node
    /// @param nodeSessions the sessions of that node; samples of other sessions are ignored
    static Map<SessionId, Sample> merge(
            @Nullable Map<String, SampleJson> received, Map<SessionId, Sample> previous, Set<SessionId> nodeSessions) {
        if (received == null) return previous;
        Map<SessionId, Sample> merged = new HashMap<>();
        received.forEach((text, json) -> {
            SessionId id = new SessionId(text);
            if (nodeSessions.contains(id)) merged.put(id, sample(json, Optional.ofNullable(previous.get(id))));
        });
        return Map.copyOf(merged);
    }

    private static Sample sample(SampleJson json, Optional<Sample> previous) {
        return new Sample(
                json.cpuPercent(),
                json.memoryBytes(),
                append(previous.map(Sample::cpuHistory).orElse(List.of()), json.cpuPercent()),
                append(previous.map(Sample::memoryHistory).orElse(List.of()), json.memoryBytes()),
                json.connections(),
                json.lastInput(),
                verdict(json),
                Optional.ofNullable(json.project()).filter(it -> it.length() <= MAX_PROJECT_LENGTH),
                stopEffect(json),
                Boolean.TRUE.equals(json.outdated()),
                Optional.ofNullable(json.safeStartFile())
                        .map(file -> new SafeStartReport(
                                Boolean.TRUE.equals(json.safeStartOffer()),
                                file.length() <= MAX_PROJECT_LENGTH ? file : "")));
    }

    private static StopEffect stopEffect(SampleJson json) {
        return Stream.of(StopEffect.values())
                .filter(effect -> effect.name().equals(json.stopEffect()))
                .findFirst()
                .orElse(StopEffect.LOSES);
    }

    private static IdleVerdict verdict(SampleJson json) {
        Instant stopsAt = Optional.ofNullable(json.stopsAt()).orElse(Instant.MAX);
        boolean anyway = Boolean.TRUE.equals(json.anyway());
        return switch (json.verdict()) {
            case "keep" -> new IdleVerdict.Keep(json.reason(), stopsAt, anyway);
            case "warn" -> new IdleVerdict.Warn(json.reason(), stopsAt, anyway);
            case "stop" -> new IdleVerdict.Stop(Message.plain(json.reason()));
            default ->
                throw new IllegalArgumentException(
                        "the node sent an idle check result that this version of Carrel does not recognize");
        };
    }

    private static <T> List<T> append(List<T> history, T next) {
        List<T> extended = new ArrayList<>(history);
        extended.add(next);
        return extended.subList(Math.max(0, extended.size() - MAX_HISTORY_SIZE), extended.size());
    }
}
