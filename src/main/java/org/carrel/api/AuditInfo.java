package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// A page of entries from the audit logs of all nodes.
/// @param items the entries, newest first
/// @param older the value to send in the query parameter `before` to get the next page; absent on the last page
/// @param silent the nodes whose entries are missing. Each of them did not respond, or runs a Carrel version that does
///     not support the query
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AuditInfo(
        List<AuditEntryInfo> items, @Nullable String older, List<String> silent) {
    /// @param node the node that logged the entry
    /// @param what the action, such as `sign-in`; more values may be added
    /// @param who the user or the Carrel component, such as `culler`, that acted; absent if unknown
    /// @param outcome `ok`, or another value that describes the result
    /// @param more the entry's other fields, such as `app`, `owner` and `from`
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record AuditEntryInfo(
            Instant time,
            String node,
            String what,
            @Nullable String who,
            String outcome,
            Map<String, String> more,
            @Nullable Message reasonMessage) {}
}
