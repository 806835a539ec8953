package org.carrel.door;

import java.io.IOException;

/// A node of this cluster responded to a call with an error status. The connection to that node still works.
public final class ErrorResponse extends IOException {
    ErrorResponse(String message) {
        super(message);
    }
}
