package org.carrel.session.access;

/// The connection parameters of an app that sends a greeting when a client connects, such as Rserve.
/// @param bytes the length of the greeting. A connection counts as established only after the greeting has arrived
/// @param connections the maximum number of concurrent connections
public record ServerGreeting(int bytes, int connections) {}
