package org.carrel.feature.pools.service;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.idle.ActivitySignals;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.MachineOrder;
import org.carrel.feature.pools.model.Ownership;
import org.jspecify.annotations.Nullable;

/// The protocol between a pool manager and the agent on a pool machine. The manager sends `POST /order`. The request
/// and the response are each one JSON object of at most `MAX_BYTES` bytes. The `Carrel-Signature` header holds the
/// manager's signature of the request body.
///
/// Status 200 reports the machine's ownership. Status 409 means that the agent has seen a manager with a later epoch.
/// Status 403 means that the command is unsigned, expired or addressed to another machine.
public final class MachineAgentProtocol {
    public static final String PATH = "/order";
    public static final String SIGNATURE = "Carrel-Signature";
    public static final int MAX_BYTES = 4096;
    /// The maximum difference between a command's timestamp and the agent's clock.
    public static final Duration MAX_AGE = Duration.ofMinutes(5);

    private static final ObjectMapper JSON = new ObjectMapper();

    private MachineAgentProtocol() {}

    /// @param to the machine's slot token
    /// @param at the time of the request, in seconds since 1970
    /// @param order "ask", "claim" or "retire"
    /// @param user the new holder for "claim", or the expected holder for "retire"
    /// @param unused the minimum idle time in seconds, for "retire"
    /// @param input the seconds since a gateway last saw user activity on the machine, or null if it saw none
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record OrderRequest(
            String to,
            long at,
            long epoch,
            String order,
            @Nullable String user,
            long unused,
            boolean rests,
            @Nullable Long input) {
        public static OrderRequest of(
                SlotToken to, Instant at, long epoch, MachineOrder order, Optional<Duration> input) {
            Long since = input.map(Duration::toSeconds).orElse(null);
            long now = at.getEpochSecond();
            return switch (order) {
                case MachineOrder.Query() -> new OrderRequest(to.text(), now, epoch, "ask", null, 0, false, since);
                case MachineOrder.Claim(var user) ->
                    new OrderRequest(to.text(), now, epoch, "claim", user.value(), 0, false, since);
                case MachineOrder.Retire(var holder, var unused, var rests) -> {
                    String user = holder.map(UserId::value).orElse(null);
                    yield new OrderRequest(to.text(), now, epoch, "retire", user, unused.toSeconds(), rests, since);
                }
            };
        }

        /// @throws IllegalArgumentException if the command is unknown or incomplete
        public MachineOrder decode() {
            Optional<UserId> who = Optional.ofNullable(user).map(UserId::new);
            return switch (order) {
                case "ask" -> new MachineOrder.Query();
                case "claim" ->
                    new MachineOrder.Claim(who.orElseThrow(
                            () -> new IllegalArgumentException("a request to assign a machine must specify a user")));
                case "retire" -> new MachineOrder.Retire(who, Duration.ofSeconds(unused), rests);
                default -> throw new IllegalArgumentException("unknown command for the machine's agent");
            };
        }
    }

    /// @param epoch the latest epoch that the agent has seen
    /// @param whose "preparing", "free", "held", "resting" or "retired", or null if the command had an earlier
    ///     epoch
    /// @param use the machine's activity, or null while the machine is unassigned
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record OrderResponse(
            long epoch,
            @Nullable String whose,
            @Nullable String user,
            @Nullable Use use) {
        public static OrderResponse of(long epoch, Ownership whose, ActivitySignals use) {
            String holder = whose instanceof Ownership.Held(var user) ? user.value() : null;
            return new OrderResponse(epoch, word(whose), holder, Use.of(use));
        }

        /// @throws IllegalArgumentException if the ownership state is unknown
        Ownership decode() {
            return ownership(String.valueOf(whose), user)
                    .orElseThrow(() -> new IllegalArgumentException("unknown response from the machine's agent"));
        }
    }

    /// The JSON form of `ActivitySignals`. Times are in seconds.
    public record Use(long age, long sinceInput, int connections, double cpuPercent, long sinceBusy) {
        static Use of(ActivitySignals use) {
            return new Use(
                    use.age().toSeconds(),
                    use.sinceInput().toSeconds(),
                    use.connections(),
                    use.cpuPercent(),
                    use.sinceBusy().toSeconds());
        }

        ActivitySignals signals() {
            return new ActivitySignals(
                    Duration.ofSeconds(age),
                    Duration.ofSeconds(sinceInput),
                    connections,
                    false,
                    cpuPercent,
                    Duration.ofSeconds(sinceBusy));
        }
    }

    /// Parses a result of `word`, and returns empty if the state is unknown.
    public static Optional<Ownership> ownership(String word, @Nullable String user) {
        return switch (word) {
            case "preparing" -> Optional.of(new Ownership.Preparing());
            case "free" -> Optional.of(new Ownership.Free());
            case "held" -> Optional.of(new Ownership.Held(new UserId(String.valueOf(user))));
            case "resting" -> Optional.of(new Ownership.Resting());
            case "retired" -> Optional.of(new Ownership.Retired());
            default -> Optional.empty();
        };
    }

    public static String word(Ownership whose) {
        return switch (whose) {
            case Ownership.Preparing() -> "preparing";
            case Ownership.Free() -> "free";
            case Ownership.Held _ -> "held";
            case Ownership.Resting() -> "resting";
            case Ownership.Retired() -> "retired";
        };
    }

    public static byte[] bytes(Object message) throws IOException {
        return JSON.writeValueAsBytes(message);
    }

    /// @throws IOException if the bytes are not valid JSON for the type
    public static <T> T read(byte[] message, Class<T> type) throws IOException {
        return JSON.readValue(message, type);
    }
}
