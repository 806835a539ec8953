package org.carrel.base.http.client;

import java.io.IOException;
import java.io.OutputStream;

/// The body of a request that is made while it is sent.
@FunctionalInterface
public interface Upload {
    /// After an exception the server sees a request that broke off.
    void writeTo(OutputStream out) throws IOException;
}
