package org.carrel.feature.users;

/// One line in the preview of a hand-over.
/// @param kind `files`, `published` or `sessions`
/// @param name the name of the item
/// @param role what the removed user was for this item: `owner`, `co-owner` or `reader`
/// @param transferred whether the recipient gets that role
public record HandOverChange(String kind, String name, String role, boolean transferred) {}
