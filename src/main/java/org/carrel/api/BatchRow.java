package org.carrel.api;

import java.util.Map;

/// The response to one row of a batch, which is sent as an event with the name `row`.
/// @param index the position in the request's `values`, from 0
/// @param headers the response headers whose names start with `X-Carrel-`
/// @param body the text that a single request would return
public record BatchRow(int index, int status, Map<String, String> headers, String body) {
    public static final String EVENT = "row";
}
