package org.carrel.feature.pools.service;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.idle.UseSignals;
import org.carrel.feature.pools.model.MachineOrder;
import org.carrel.feature.pools.model.Ownership;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.domain.user.UserId;
import org.jspecify.annotations.Nullable;

/// The words between a pool's manager and the agent inside a machine: `POST /order`, one JSON object each way, at most
/// `BYTES_MOST`. The header `Carrel-Signature` holds the manager's signature of the request's body.
///
/// 200 answers whose the machine is; 409 that a manager of a later epoch was heard; 403 that the order isn't signed, is
/// old, or is for another machine.
public final class OrderWords {
    public static final String PATH = "/order";
    public static final String SIGNATURE = "Carrel-Signature";
    public static final int BYTES_MOST = 4096;
    /// An order is good for so long, by the clocks of both.
    public static final Duration LIFE = Duration.ofMinutes(5);

    private static final ObjectMapper JSON = new ObjectMapper();

    private OrderWords() {}

    /// @param to     token of the machine
    /// @param at     seconds since 1970
    /// @param order  `ask`, `claim`, `retire`
    /// @param user   of `claim`; of `retire`: whose it must be
    /// @param unused seconds, of `retire`
    /// @param input  seconds since a gateway last saw its user do something there; absent when none did
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Asked(
            String to,
            long at,
            long epoch,
            String order,
            @Nullable String user,
            long unused,
            boolean rests,
            @Nullable Long input) {
        public static Asked of(SlotToken to, Instant at, long epoch, MachineOrder order, Optional<Duration> input) {
            Long since = input.map(Duration::toSeconds).orElse(null);
            long now = at.getEpochSecond();
            return switch (order) {
                case MachineOrder.Ask() -> new Asked(to.text(), now, epoch, "ask", null, 0, false, since);
                case MachineOrder.Claim(var user) ->
                    new Asked(to.text(), now, epoch, "claim", user.value(), 0, false, since);
                case MachineOrder.Retire(var holder, var unused, var rests) ->
                    new Asked(
                            to.text(),
                            now,
                            epoch,
                            "retire",
                            holder.map(UserId::value).orElse(null),
                            unused.toSeconds(),
                            rests,
                            since);
            };
        }

        /// @throws IllegalArgumentException when it is none
        public MachineOrder meant() {
            Optional<UserId> who = Optional.ofNullable(user).map(UserId::new);
            return switch (order) {
                case "ask" -> new MachineOrder.Ask();
                case "claim" ->
                    new MachineOrder.Claim(who.orElseThrow(
                            () -> new IllegalArgumentException("a request to assign a machine must specify a user")));
                case "retire" -> new MachineOrder.Retire(who, Duration.ofSeconds(unused), rests);
                default -> throw new IllegalArgumentException("unknown command for the machine's agent");
            };
        }
    }

    /// @param epoch the latest that was heard there
    /// @param whose `preparing`, `free`, `held`, `resting`, `retired`; absent: the order was of an earlier epoch
    /// @param use   absent while it is nobody's
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Told(
            long epoch,
            @Nullable String whose,
            @Nullable String user,
            @Nullable Use use) {
        public static Told of(long epoch, Ownership whose, UseSignals use) {
            String holder = whose instanceof Ownership.Held(var user) ? user.value() : null;
            return new Told(epoch, word(whose), holder, Use.of(use));
        }

        /// @throws IllegalArgumentException when it is none
        Ownership meant() {
            return switch (String.valueOf(whose)) {
                case "preparing" -> new Ownership.Preparing();
                case "free" -> new Ownership.Free();
                case "held" -> new Ownership.Held(new UserId(String.valueOf(user)));
                case "resting" -> new Ownership.Resting();
                case "retired" -> new Ownership.Retired();
                default -> throw new IllegalArgumentException("unknown response from the machine's agent");
            };
        }
    }

    /// As `UseSignals`, times in seconds.
    public record Use(long age, long sinceInput, int connections, double cpuPercent, long sinceBusy) {
        static Use of(UseSignals use) {
            return new Use(
                    use.age().toSeconds(),
                    use.sinceInput().toSeconds(),
                    use.connections(),
                    use.cpuPercent(),
                    use.sinceBusy().toSeconds());
        }

        UseSignals signals() {
            return new UseSignals(
                    Duration.ofSeconds(age),
                    Duration.ofSeconds(sinceInput),
                    connections,
                    false,
                    cpuPercent,
                    Duration.ofSeconds(sinceBusy));
        }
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

    public static byte[] bytes(Object words) {
        try {
            return JSON.writeValueAsBytes(words);
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible); // records of texts and numbers
        }
    }

    /// @throws IOException when it isn't one
    public static <T> T read(byte[] words, Class<T> shape) throws IOException {
        return JSON.readValue(words, shape);
    }
}
