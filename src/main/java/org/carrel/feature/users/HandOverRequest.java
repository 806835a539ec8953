package org.carrel.feature.users;

/// `POST /api/v1/users/{user}/hand-over`, where `user` is the name of a removed user.
/// @param to the user who receives the files and apps
public record HandOverRequest(String to) {}
