package org.carrel.session.access;

/// The connection parameters of an app whose server sends a greeting.
/// @param bytes the length of the greeting; a connection is established only after the greeting has arrived
/// @param connections the maximum number of concurrent connections
public record ServerGreeting(int bytes, int connections) {}
