package org.carrel.base.http;

import java.io.IOException;

/// Handles one HTTP request. A handler runs on a virtual thread and may block. An exception is logged, and results in a
/// 500 response that contains the request ID.
@FunctionalInterface
public interface Handler {
    Answer answer(Request request) throws IOException, InterruptedException;
}
