package org.carrel.base.http;

/// The name and value of an HTTP header field.
public record Header(String name, String value) {}
