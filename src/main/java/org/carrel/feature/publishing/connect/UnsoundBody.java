package org.carrel.feature.publishing.connect;

import java.io.IOException;

/// A body isn't what its head has promised. Found while it is read, so that whoever reads it keeps nothing.
final class UnsoundBody extends IOException {
    UnsoundBody(String sentence) {
        super(sentence);
    }
}
