package org.carrel.feature.users;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/users/{user}/groups`. Groups that an identity provider assigns are not affected.
public record GroupsRequest(
        @Nullable List<String> add, @Nullable List<String> remove) {}
