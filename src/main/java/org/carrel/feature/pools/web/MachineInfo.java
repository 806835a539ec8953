package org.carrel.feature.pools.web;

/// A cloud instance that is assigned to the caller for an app.
/// @param app the app's ID
/// @param url the URL at which a browser reaches the instance
public record MachineInfo(String app, String url) {}
