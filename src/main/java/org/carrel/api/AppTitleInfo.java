package org.carrel.api;

/// An app's title, for lists that refer to apps by ID.
/// @param title the ID, if the app was removed or the caller no longer has access to it
public record AppTitleInfo(String id, String title) {}
