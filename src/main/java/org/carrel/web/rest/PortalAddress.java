package org.carrel.web.rest;

/// The address at which clients reach the portal.
/// @param authority the host and port
public record PortalAddress(String scheme, String authority) {}
