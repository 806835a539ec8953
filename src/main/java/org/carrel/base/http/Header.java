package org.carrel.base.http;

/// One header field.
public record Header(String name, String value) {}
