package org.carrel.base.http.client;

import java.io.IOException;
import java.io.OutputStream;

/// A request body that is generated while it is being sent.
@FunctionalInterface
public interface StreamingRequestBody {
    /// Writes the body. If this method throws an exception, the server sees an incomplete request.
    void writeTo(OutputStream out) throws IOException;
}
