package org.carrel.web.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Entries of the audit logs of all machines.
/// @param items  the newest first
/// @param older  given as `before`, it asks for those that follow; absent when none can
/// @param silent machines that didn't tell, also those of a version that can't: theirs are missing
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AuditInfo(
        List<AuditEntryInfo> items, @Nullable String older, List<String> silent) {
    /// @param node    in whose log it stands
    /// @param what    such as `sign-in`. The list may grow
    /// @param who     a user, or a part of the program such as `culler`; absent when nobody is known
    /// @param outcome `ok`, or what came of it instead
    /// @param more    the other fields of its line, such as `app`, `owner`, `from`
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record AuditEntryInfo(
            Instant time,
            String node,
            String what,
            @Nullable String who,
            String outcome,
            Map<String, String> more) {}
}
