package org.carrel.support.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/// Passes arbitrary bytes to the parsers of one format, and checks what must be true for every input.
public interface FuzzTarget {
    /// Returns valid inputs, from which a search starts.
    List<byte[]> seeds() throws Exception;

    /// Catches only the exceptions that the parser declares, so that anything thrown is a finding.
    /// @return whether a parser accepted the input
    boolean run(byte[] input) throws Exception;

    /// Converts each character to one byte.
    static List<byte[]> text(String... inputs) {
        return Stream.of(inputs).map(input -> input.getBytes(ISO_8859_1)).toList();
    }

    /// Decodes hexadecimal digits, ignoring spaces.
    static List<byte[]> hex(String... inputs) {
        return Stream.of(inputs)
                .map(input -> HexFormat.of().parseHex(input.replace(" ", "")))
                .toList();
    }
}
