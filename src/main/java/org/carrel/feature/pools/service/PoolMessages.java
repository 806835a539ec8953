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
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.peer.rpc.NodeMessageCodec;
import org.jspecify.annotations.Nullable;

/// Defines the JSON messages about pools of cloud machines. These messages use a separate JSON mapper.
public final class PoolMessages {
    static final JsonMapper JSON = mapper();

    enum Operation {
        ALL,
        WANT,
        GIVE_BACK,
        USED,
        RESIZE,
        DRAIN,
        RETIRE
    }

    /// A request to query or change a pool.
    /// @param number for `RETIRE`, the slot number. For `RESIZE`, the pool's new maximum size
    /// @param flag for `RETIRE`, whether to terminate the machine immediately. For `DRAIN`, true to drain and false
    ///     to undrain
    public record Request(
            Operation what,
            @Nullable String pool,
            @Nullable String user,
            @Nullable Integer minFree,
            @Nullable Integer number,
            boolean flag) {
        public Request {
            NodeMessageCodec.requireField(what, "what");
        }

        static Request of(Operation what, String pool, UserId user) {
            return new Request(what, pool, user.value(), null, null, false);
        }
    }

    /// The response to a pool request. At most one component is set.
    /// @param refused the reason why the request is invalid
    /// @param silent the reason why the request cannot be served at the moment
    record Response(
            @Nullable List<Pools.Pool> pools,
            Pools.@Nullable Wanted wanted,
            @Nullable String refused,
            @Nullable String silent) {
        static final Response DONE = new Response(null, null, null, null);
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
    private interface TypeNameMixin {}

    /// Creates a mapper that identifies the subtype of a sealed type by its simple name. Only the registered
    /// subtypes are accepted.
    private static JsonMapper mapper() {
        JsonMapper.Builder mapper = JsonMapper.builder()
                .addModule(new JavaTimeModule())
                .addModule(new Jdk8Module())
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS, SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
        for (Class<?> sealedType : List.of(SlotState.class, IdleVerdict.class, Pools.Wanted.class)) {
            mapper.addMixIn(sealedType, TypeNameMixin.class);
            registerSubtypes(sealedType, mapper);
        }
        return mapper.build();
    }

    private static void registerSubtypes(Class<?> sealedType, JsonMapper.Builder mapper) {
        for (Class<?> subtype : sealedType.getPermittedSubclasses())
            if (subtype.isInterface()) registerSubtypes(subtype, mapper);
            else mapper.registerSubtypes(new NamedType(subtype, subtype.getSimpleName()));
    }

    private PoolMessages() {}

    /// Executes the request and returns the encoded response.
    /// @param localPools the pools that this node manages
    public static JsonNode handle(Pools localPools, Request request) throws IOException, InterruptedException {
        return JsonNodeFactory.instance.rawValueNode(
                new RawValue(JSON.writeValueAsString(execute(localPools, request))));
    }

    /// @throws IllegalArgumentException if the request was rejected; the message gives the reason
    static Response read(JsonNode answer) throws IOException {
        Response response = JSON.treeToValue(answer, Response.class);
        if (response.refused() != null) throw new IllegalArgumentException(response.refused());
        if (response.silent() != null) throw new IOException(response.silent());
        return response;
    }

    private static Response execute(Pools localPools, Request request) throws InterruptedException {
        String pool = Optional.ofNullable(request.pool()).orElse("");
        try {
            switch (request.what()) {
                case ALL -> {
                    return new Response(localPools.all().pools(), null, null, null);
                }
                case WANT -> {
                    return new Response(null, localPools.requestMachine(pool, user(request)), null, null);
                }
                case GIVE_BACK -> localPools.releaseMachine(pool, user(request));
                case USED -> localPools.used(pool, user(request));
                case RESIZE ->
                    localPools.resize(
                            pool, Optional.ofNullable(request.minFree()), Optional.ofNullable(request.number()));
                case DRAIN -> localPools.drain(pool, request.flag());
                case RETIRE ->
                    localPools.retire(pool, NodeMessageCodec.requireField(request.number(), "number"), request.flag());
            }
            return Response.DONE;
        } catch (IllegalArgumentException refused) {
            return new Response(null, null, String.valueOf(refused.getMessage()), null);
        } catch (IOException unavailable) {
            return new Response(null, null, null, String.valueOf(unavailable.getMessage()));
        }
    }

    private static UserId user(Request request) {
        return new UserId(Optional.ofNullable(request.user()).orElse(""));
    }
}
