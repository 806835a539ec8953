package org.carrel.base.child;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/// Splits a program's output into lines, and shortens long lines. A carriage return also ends a line, because
/// progress bars use it.
final class OutputLines extends OutputStream {
    static final int MAX_LINE_BYTES = 16 << 10;

    private final ChildProgram.LineHandler handler;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private int previous;

    OutputLines(ChildProgram.LineHandler handler) {
        this.handler = handler;
    }

    @Override
    public void write(int next) throws IOException {
        if (next == '\r' || (next == '\n' && previous != '\r')) endLine();
        else if (next != '\n' && line.size() < MAX_LINE_BYTES) line.write(next);
        previous = next;
    }

    @Override
    public void close() throws IOException {
        if (line.size() > 0) endLine();
    }

    private void endLine() throws IOException {
        String text = line.toString(StandardCharsets.UTF_8);
        line.reset();
        handler.accept(text);
    }
}
