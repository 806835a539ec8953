package org.carrel.feature.publishing.service;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// The formats of an app's picture. SVG is not among them, because it can contain scripts.
public enum PictureFormat {
    PNG,
    JPEG,
    WEBP;

    public static final int MAX_BYTES = 512 << 10;

    /// The maximum width and height. Without this limit, a small file could fill the memory of every viewer's browser.
    public static final int MAX_PIXELS = 2048;

    private static final String UNSUPPORTED = "the picture must be a PNG, JPEG or WebP image";

    public String mediaType() {
        return "image/" + name().toLowerCase(Locale.ROOT);
    }

    /// Detects the format from the image's header. The image is never decoded on the server.
    /// @throws IllegalArgumentException with a message for the user
    public static PictureFormat of(byte[] image) {
        String text = new String(image, StandardCharsets.ISO_8859_1);
        ByteBuffer bytes = ByteBuffer.wrap(image);
        try {
            // RFC 2083, sections 3.1 and 4.1.1.
            if (text.startsWith("\211PNG\r\n\032\n") && text.startsWith("IHDR", 12))
                return PNG.requireSize(bytes.getInt(16), bytes.getInt(20));
            if (bytes.getChar(0) == 0xFFD8) return jpeg(bytes);
            if (text.startsWith("RIFF") && text.startsWith("WEBP", 8))
                return webp(text.substring(12, 16), bytes.order(ByteOrder.LITTLE_ENDIAN));
        } catch (IndexOutOfBoundsException truncated) {
            throw new IllegalArgumentException(UNSUPPORTED, truncated);
        }
        throw new IllegalArgumentException(UNSUPPORTED);
    }

    /// Skips tables and metadata up to the frame header (ITU-T T.81, annex B).
    private static PictureFormat jpeg(ByteBuffer bytes) {
        for (int at = 2; ; ) {
            int marker = bytes.getChar(at);
            if (marker >= 0xFFC0 && marker <= 0xFFC2)
                return JPEG.requireSize(bytes.getChar(at + 7), bytes.getChar(at + 5));
            if (marker != 0xFFC4 && marker < 0xFFDB) throw new IllegalArgumentException(UNSUPPORTED);
            at += marker == 0xFFFF ? 1 : 2 + bytes.getChar(at + 2);
        }
    }

    /// Reads the first chunk, which is lossy, lossless or extended (RFC 9649).
    private static PictureFormat webp(String chunk, ByteBuffer bytes) {
        return switch (chunk) {
            case "VP8 " -> WEBP.requireSize(bytes.getChar(26) & 0x3FFF, bytes.getChar(28) & 0x3FFF);
            case "VP8L" -> WEBP.requireSize(1 + (bytes.getInt(21) & 0x3FFF), 1 + ((bytes.getInt(21) >> 14) & 0x3FFF));
            case "VP8X" -> WEBP.requireSize(1 + (bytes.getInt(24) & 0xFFFFFF), 1 + (bytes.getInt(26) >>> 8));
            default -> throw new IllegalArgumentException(UNSUPPORTED);
        };
    }

    private PictureFormat requireSize(int width, int height) {
        if (Math.min(width, height) >= 1 && Math.max(width, height) <= MAX_PIXELS) return this;
        throw new IllegalArgumentException("the picture has " + width + " x " + height
                + " pixels; resize it to at most " + MAX_PIXELS + " x " + MAX_PIXELS);
    }
}
