package org.carrel.cluster.transport;

import java.io.IOException;

/// Whoever answers at a door isn't believed there, by the roles of its certificate.
public final class OtherRole extends IOException {
    OtherRole(String message) {
        super(message);
    }
}
