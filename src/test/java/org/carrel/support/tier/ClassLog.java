package org.carrel.support.tier;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/// Writes to the log of the test class that is running. Threads can keep this stream from one class to the next.
final class ClassLog extends OutputStream {
    private OutputStream current = System.out;
    private boolean isFile;

    /// A `FileOutputStream` stays open when a thread that writes to it is interrupted, unlike a channel.
    synchronized void switchTo(Path file) throws IOException {
        if (isFile) current.close();
        current = new FileOutputStream(file.toFile());
        isFile = true;
    }

    @Override
    public synchronized void write(int next) throws IOException {
        current.write(next);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
        current.write(bytes, offset, length);
    }
}
