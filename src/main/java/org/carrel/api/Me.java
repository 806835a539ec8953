package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The response to `GET /api/v1/me`, which describes the caller.
/// @param csrf the CSRF token that pages send in `X-Carrel-Token`; empty for callers with a bearer token, who do not
///     need it
/// @param name the real name, from a class list
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Me(
        String user,
        List<String> groups,
        boolean admin,
        String csrf,
        @Nullable String name) {}
