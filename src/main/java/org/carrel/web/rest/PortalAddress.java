package org.carrel.web.rest;

/// How the portal is reached.
/// @param authority host and port
public record PortalAddress(String scheme, String authority) {}
