package org.carrel.feature.pools.service;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.util.RawValue;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.cluster.rpc.Wire;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.SlotState;
import org.jspecify.annotations.Nullable;

/// The call about pools of rented machines, as JSON of a mapper of its own.
public final class PoolWords {
    static final JsonMapper JSON = mapper();

    enum What {
        ALL,
        WANT,
        GIVE_BACK,
        USED,
        RESIZE,
        DRAIN,
        RETIRE
    }

    /// @param number the slot, or the size
    /// @param flag   now, or draining
    public record Ask(
            What what,
            @Nullable String pool,
            @Nullable String user,
            @Nullable Integer minFree,
            @Nullable Integer number,
            boolean flag) {
        public Ask {
            Wire.must(what, "what");
        }

        static Ask of(What what, String pool, UserId user) {
            return new Ask(what, pool, user.value(), null, null, false);
        }
    }

    /// Just one of them.
    /// @param refused why it makes no sense
    /// @param silent  why nobody can say it now
    record Told(
            @Nullable List<Pools.Pool> pools,
            Pools.@Nullable Wanted wanted,
            @Nullable String refused,
            @Nullable String silent) {
        static final Told DONE = new Told(null, null, null, null);
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
    private interface Named {}

    /// Which of its forms a value has is said by a word, and only these words are known.
    private static JsonMapper mapper() {
        JsonMapper.Builder mapper = JsonMapper.builder()
                .addModule(new JavaTimeModule())
                .addModule(new Jdk8Module())
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS, SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
        for (Class<?> choice : List.of(SlotState.class, IdleVerdict.class, Pools.Wanted.class)) {
            mapper.addMixIn(choice, Named.class);
            forms(choice, mapper);
        }
        return mapper.build();
    }

    private static void forms(Class<?> choice, JsonMapper.Builder mapper) {
        for (Class<?> form : choice.getPermittedSubclasses())
            if (form.isInterface()) forms(form, mapper);
            else mapper.registerSubtypes(new NamedType(form, form.getSimpleName()));
    }

    private PoolWords() {}

    /// @param own pools that this node manages
    public static JsonNode answer(Pools own, Ask ask) throws IOException, InterruptedException {
        return JsonNodeFactory.instance.rawValueNode(new RawValue(JSON.writeValueAsString(told(own, ask))));
    }

    /// @throws IllegalArgumentException when the question was refused; the message says why
    static Told read(JsonNode answer) throws IOException {
        Told told = JSON.treeToValue(answer, Told.class);
        if (told.refused() != null) throw new IllegalArgumentException(told.refused());
        if (told.silent() != null) throw new IOException(told.silent());
        return told;
    }

    private static Told told(Pools own, Ask ask) throws InterruptedException {
        String pool = Optional.ofNullable(ask.pool()).orElse("");
        try {
            switch (ask.what()) {
                case ALL -> {
                    return new Told(own.all().pools(), null, null, null);
                }
                case WANT -> {
                    return new Told(null, own.want(pool, user(ask)), null, null);
                }
                case GIVE_BACK -> own.giveBack(pool, user(ask));
                case USED -> own.used(pool, user(ask));
                case RESIZE -> own.resize(pool, Optional.ofNullable(ask.minFree()), Optional.ofNullable(ask.number()));
                case DRAIN -> own.drain(pool, ask.flag());
                case RETIRE -> own.retire(pool, Wire.must(ask.number(), "number"), ask.flag());
            }
            return Told.DONE;
        } catch (IllegalArgumentException refused) {
            return new Told(null, null, String.valueOf(refused.getMessage()), null);
        } catch (IOException silent) {
            return new Told(null, null, null, String.valueOf(silent.getMessage()));
        }
    }

    private static UserId user(Ask ask) {
        return new UserId(Optional.ofNullable(ask.user()).orElse(""));
    }
}
