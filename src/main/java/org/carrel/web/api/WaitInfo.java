package org.carrel.web.api;

/// How long a wait will probably be, from how often places became free lately. Of ten such waits one is over before
/// `soonSeconds`, five before `likelySeconds` and nine before `lateSeconds`.
public record WaitInfo(long soonSeconds, long likelySeconds, long lateSeconds) {}
