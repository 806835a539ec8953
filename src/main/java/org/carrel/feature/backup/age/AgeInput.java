package org.carrel.feature.backup.age;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;

/// The content of an encrypted file. Nothing comes out of it that wasn't written so, and its end is its true end.
public final class AgeInput extends InputStream {
    private static final int LINE_MOST = 1024;
    private static final int STANZAS_MOST = 64;

    private final InputStream from;
    private final Chunks chunks;
    private byte[] sealed;
    private byte[] plain = new byte[0];
    private int read;
    private boolean over;

    /// How a file wants to be opened.
    public enum Kind {
        PASSPHRASE,
        SECRET_KEY
    }

    /// @param from at its beginning; not closed
    /// @throws IOException when it is no such file
    public static Kind kind(InputStream from) throws IOException {
        return Head.read(Armor.removedFrom(from)).stanzas().stream()
                        .anyMatch(stanza -> stanza.kind().equals("scrypt"))
                ? Kind.PASSPHRASE
                : Kind.SECRET_KEY;
    }

    /// @param file at its beginning; closed with this one
    /// @throws IOException when it is no such file, or isn't for who has this secret
    public AgeInput(InputStream file, Unlock unlock) throws IOException {
        from = Armor.removedFrom(file);
        Head head = Head.read(from);
        byte[] fileKey = head.fileKey(unlock);
        if (!MessageDigest.isEqual(Ciphers.sum(fileKey, head.signed()), head.sum())) throw broken();
        byte[] nonce = from.readNBytes(Chunks.NONCE);
        if (nonce.length != Chunks.NONCE) throw broken();
        chunks = new Chunks(Cipher.DECRYPT_MODE, fileKey, nonce);
        sealed = from.readNBytes(Chunks.SEALED);
    }

    /// @param signed what the sum was made of
    private record Head(List<Stanza> stanzas, byte[] signed, byte[] sum) {
        static Head read(InputStream from) throws IOException {
            StringBuilder signed = new StringBuilder(line(from));
            if (!signed.toString().equals(AgeOutput.VERSION))
                throw new IOException("the file was not encrypted by age or Carrel");
            List<Stanza> stanzas = new ArrayList<>();
            try {
                for (String line = line(from); ; line = line(from)) {
                    if (line.startsWith("--- ")) {
                        signed.append("\n---");
                        byte[] bytes = signed.toString().getBytes(StandardCharsets.ISO_8859_1);
                        return new Head(stanzas, bytes, Stanza.bytes(line.substring(4)));
                    }
                    String[] words = line.split(" ", 3);
                    if (!words[0].equals("->") || words.length < 2 || stanzas.size() == STANZAS_MOST) throw broken();
                    signed.append('\n').append(line);
                    StringBuilder body = new StringBuilder();
                    String part;
                    do {
                        part = line(from);
                        signed.append('\n').append(part);
                        body.append(part);
                    } while (part.length() == 64 && body.length() < LINE_MOST);
                    stanzas.add(new Stanza(words[1], words.length < 3 ? "" : words[2], Stanza.bytes(body.toString())));
                }
            } catch (IllegalArgumentException senseless) {
                throw broken();
            }
        }

        private static String line(InputStream from) throws IOException {
            StringBuilder line = new StringBuilder();
            for (int one = from.read(); one != '\n'; one = from.read()) {
                if (one < 0 || line.length() == LINE_MOST) throw broken();
                line.append((char) one);
            }
            return line.toString();
        }

        byte[] fileKey(Unlock unlock) throws IOException {
            try {
                for (Stanza stanza : stanzas) {
                    Optional<byte[]> key = unlock.unwrap(stanza);
                    if (key.isPresent()) return key.get();
                }
            } catch (IllegalArgumentException senseless) {
                throw new IOException(senseless.getMessage(), senseless);
            }
            throw new IOException(
                    switch (unlock) {
                        case Unlock.Passphrase _ -> "the passphrase is incorrect";
                        case Unlock.SecretKey _ -> "the file was not encrypted for this key";
                    });
        }
    }

    private static IOException broken() {
        return new IOException("the file is damaged or incomplete; use another copy");
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) return 0;
        while (read == plain.length) {
            if (over) return -1;
            open();
        }
        int now = Math.min(length, plain.length - read);
        System.arraycopy(plain, read, into, offset, now);
        read += now;
        return now;
    }

    private void open() throws IOException {
        byte[] next = sealed.length == Chunks.SEALED ? from.readNBytes(Chunks.SEALED) : new byte[0];
        over = next.length == 0;
        try {
            plain = chunks.next(sealed, sealed.length, over);
        } catch (GeneralSecurityException changed) {
            throw broken();
        }
        read = 0;
        sealed = next;
    }

    @Override
    public void close() throws IOException {
        from.close();
    }
}
