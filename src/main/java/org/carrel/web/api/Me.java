package org.carrel.web.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `GET /api/v1/me`.
/// @param csrf to be returned in `X-Carrel-Token` by pages; empty for bearers of tokens, who need none
/// @param name the real name, from a class list
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Me(
        String user,
        List<String> groups,
        boolean admin,
        String csrf,
        @Nullable String name) {}
