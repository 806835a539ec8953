package org.carrel.feature.publishing.web;

import java.util.List;

/// The owners who may change a published app, and the users and groups who may open it.
/// @param everybody whether every signed-in user may open the app
public record PublishedPermissions(List<String> owners, boolean everybody, List<String> users, List<String> groups) {}
