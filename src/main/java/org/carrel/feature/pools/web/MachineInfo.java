package org.carrel.feature.pools.web;

/// A rented machine that the asker has by an app.
/// @param app its id
/// @param url where a browser reaches the machine
public record MachineInfo(String app, String url) {}
