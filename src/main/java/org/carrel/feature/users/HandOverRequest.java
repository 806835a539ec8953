package org.carrel.feature.users;

/// The body of `POST /api/v1/users/{user}/hand-over`, where `{user}` is the name of a removed user.
/// @param to the user who receives the removed user's files and apps
public record HandOverRequest(String to) {}
