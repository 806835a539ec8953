package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/sessions`.
/// @param app the app's ID; required
/// @param name the session's name; defaults to `default`
/// @param node the node to run on; defaults to the node with the most free capacity
/// @param queue true to join the queue if there is no capacity, instead of being refused; see `Problem.ticket`
/// @param ticket the ticket from an earlier response, which keeps the caller's place in the queue
/// @param choices the selected option for each choice, such as `{"size": "large"}`; an omitted choice gets its first
///     option
/// @param elsewhere true to start without waiting for unreachable nodes that may already run the session
/// @param fresh true to delete the workspace that an earlier session with this name has saved
/// @param safe true to start an editor without the user's own settings, packages and saved workspace
// COMPAT(0.17.0): An older server refuses a field that it does not know, even a null.
@JsonInclude(JsonInclude.Include.NON_NULL)
public record StartRequest(
        @Nullable String app,
        @Nullable String name,
        @Nullable String node,
        @Nullable Boolean queue,
        @Nullable String ticket,
        @Nullable Boolean elsewhere,
        @Nullable Map<String, String> choices,
        @Nullable Boolean fresh,
        @Nullable Boolean safe) {
    /// Returns a request to start a session on any node, without queuing.
    public static StartRequest of(String app, @Nullable String name) {
        return new StartRequest(app, name, null, null, null, null, null, null, null);
    }
}
