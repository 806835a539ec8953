package org.carrel.web.api;

/// As whom a user would work on one machine.
/// @param account words for administrators: its name and uid, or why there is none
public record MachineAccountInfo(String node, String account) {}
