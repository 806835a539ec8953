package org.carrel.feature.users;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// @param link  by which the user chooses a password; whoever has it can come in. Absent: one was given
@JsonInclude(JsonInclude.Include.NON_NULL)
public record UserInvitation(
        UserInfo user, @Nullable String link, @Nullable Instant expires) {}
