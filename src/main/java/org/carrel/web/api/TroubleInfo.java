package org.carrel.web.api;

/// An alert for administrators, as the REST API presents it.
/// @param about the alert's category; see `AlertSource`
/// @param what a sentence that describes the problem
/// @param next the recommended action
public record TroubleInfo(String node, String about, String what, String next) {}
