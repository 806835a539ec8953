package org.carrel.support.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/// Splits an input as a network might. The same input is always split in the same way, so findings can be replayed.
public final class Pieces {
    private Pieces() {}

    /// Parses the pieces in order, and returns a value that describes the result.
    public interface Reading<T> {
        T read(List<byte[]> pieces) throws Exception;
    }

    /// Checks that splitting the input does not change the result, and returns the result.
    public static <T> T sameResult(byte[] input, Reading<T> reading) throws Exception {
        T whole = reading.read(List.of(input));
        assertThat(reading.read(split(input)))
                .as("the result for the split input")
                .isEqualTo(whole);
        return whole;
    }

    /// Returns a stream that delivers at most one piece for each read.
    public static InputStream stream(List<byte[]> pieces) {
        return new SequenceInputStream(Collections.enumeration(
                pieces.stream().map(ByteArrayInputStream::new).toList()));
    }

    /// Returns a socket without a connection, which delivers the pieces and discards its output.
    public static Socket socket(List<byte[]> pieces) {
        InputStream received = stream(pieces);
        return new Socket() {
            @Override
            public InputStream getInputStream() {
                return received;
            }

            @Override
            public OutputStream getOutputStream() {
                return OutputStream.nullOutputStream();
            }

            @Override
            public void setSoTimeout(int timeout) {}
        };
    }

    private static List<byte[]> split(byte[] input) {
        SplittableRandom random = new SplittableRandom(Arrays.hashCode(input));
        List<byte[]> pieces = new ArrayList<>();
        for (int from = 0; from < input.length; ) {
            int to = Math.min(input.length, from + 1 + random.nextInt(1 << random.nextInt(7)));
            pieces.add(Arrays.copyOfRange(input, from, to));
            from = to;
        }
        return pieces;
    }
}
