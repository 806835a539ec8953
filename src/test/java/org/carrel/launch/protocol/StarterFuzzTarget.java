package org.carrel.launch.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.carrel.support.fuzz.FuzzTarget;

/// Reads the input as a request to the privileged starter, and as its response. An accepted message must keep its
/// meaning when it is encoded and read again.
public final class StarterFuzzTarget implements FuzzTarget {
    private interface Conversion<A, B> {
        B apply(A from) throws IOException;
    }

    @Override
    public List<byte[]> seeds() throws IOException {
        List<byte[]> seeds = new ArrayList<>();
        for (var request : StarterWireTest.REQUESTS) seeds.add(StarterWire.encodeRequest(request));
        for (var response : StarterWireTest.RESPONSES) seeds.add(StarterWire.encodeResponse(response));
        return seeds;
    }

    @Override
    public boolean run(byte[] input) throws IOException {
        boolean isRequest = roundTrip(input, StarterWire::readRequest, StarterWire::encodeRequest);
        boolean isResponse = roundTrip(input, StarterWire::readResponse, StarterWire::encodeResponse);
        return isRequest || isResponse;
    }

    private static <T> boolean roundTrip(byte[] input, Conversion<ByteBuffer, T> decode, Conversion<T, byte[]> encode)
            throws IOException {
        T message;
        try {
            message = decode.apply(ByteBuffer.wrap(input));
        } catch (IOException | IllegalArgumentException refused) {
            return false;
        }
        assertThat(decode.apply(ByteBuffer.wrap(encode.apply(message)))).isEqualTo(message);
        return true;
    }
}
