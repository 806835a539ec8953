package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Asks for one operation on many rows (ADR 156). The first three fields are required.
/// @param path the path and the query of a single request, with `{}` in the place of a row's value
/// @param values one value for each row, encoded as in a URL
/// @param body the JSON body of every row's request
/// @param continueAfter the error statuses after which further rows are started; by default, all except 401
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BatchRequest(
        @Nullable String method,
        @Nullable String path,
        @Nullable List<String> values,
        @Nullable Map<String, Object> body,
        @Nullable List<Integer> continueAfter) {
    public static final String PLACEHOLDER = "{}";

    /// Status 401 always ends a batch, because every further row would count as a guess of the password.
    public boolean continuesAfter(int status) {
        return status < 300 || (status != 401 && (continueAfter == null || continueAfter.contains(status)));
    }
}
