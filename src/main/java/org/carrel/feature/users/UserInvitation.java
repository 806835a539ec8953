package org.carrel.feature.users;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A user and the link with which that user sets a password.
/// @param link the link, which gives anyone who has it access to the account; absent if a password was supplied
@JsonInclude(JsonInclude.Include.NON_NULL)
public record UserInvitation(
        UserInfo user, @Nullable String link, @Nullable Instant expires) {}
