package org.carrel.api;

/// A group of users and its size.
/// @param members the number of users who are known to be in the group and can sign in
public record GroupInfo(String name, int members) {}
