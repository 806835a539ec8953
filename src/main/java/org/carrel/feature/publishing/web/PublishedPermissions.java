package org.carrel.feature.publishing.web;

import java.util.List;

/// Who may change a published app, and who else may open it.
/// @param everybody who signs in may open it
public record PublishedPermissions(List<String> owners, boolean everybody, List<String> users, List<String> groups) {}
