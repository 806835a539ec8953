package org.carrel.feature.users;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// `POST /api/v1/users/{user}/groups`. Those that a provider gives stay.
public record GroupsRequest(
        @Nullable List<String> add, @Nullable List<String> remove) {}
