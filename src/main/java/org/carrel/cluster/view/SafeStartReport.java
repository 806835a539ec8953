package org.carrel.cluster.view;

/// What an editor reports about its user's own files (docs/adr/0148).
/// @param isOffer true if a kernel or R does not start, and false if the session already is a safe start
/// @param file the file that the user should check, or an empty string if the session cannot name one
public record SafeStartReport(boolean isOffer, String file) {}
