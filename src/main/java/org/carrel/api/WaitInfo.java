package org.carrel.api;

/// An estimate of a wait, based on how often capacity became free recently. `soonSeconds`, `likelySeconds` and
/// `lateSeconds` are the 10th, 50th and 90th percentiles.
public record WaitInfo(long soonSeconds, long likelySeconds, long lateSeconds) {}
