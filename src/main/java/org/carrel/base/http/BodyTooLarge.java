package org.carrel.base.http;

import java.io.IOException;

/// Becomes a 413 where no handler has better words.
public final class BodyTooLarge extends IOException {
    public BodyTooLarge(long mostBytes) {
        super("the request body is larger than the limit of " + mostBytes + " bytes");
    }
}
