package org.carrel.api;

/// The system account that a user's sessions would run as on one node.
/// @param account a description for administrators, with the account's name and UID or the reason why there is no
///     account
public record MachineAccountInfo(String node, String account) {}
