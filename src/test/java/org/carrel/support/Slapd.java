package org.carrel.support;

import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldif.LDIFReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.carrel.support.PemFiles.KeyType;

/// Runs a real OpenLDAP server for `dc=lab,dc=example` until this object is closed. The certificate is valid for
/// `localhost` and 127.0.0.1. The server also listens on 127.0.0.2, which the certificate does not cover.
public final class Slapd implements AutoCloseable {
    public static final String BASE = "dc=lab,dc=example";
    /// The DN of the directory's superuser.
    public static final String ROOT = "cn=root," + BASE;

    public static final String PASSWORD = "a-word-for-tests";
    static final String PROGRAM = "/usr/sbin/slapd";

    private final Process process;
    private final int plain;
    private final int encrypted;
    private final Path authority;

    private Slapd(Process process, int plain, int encrypted, Path authority) {
        this.process = process;
        this.plain = plain;
        this.encrypted = encrypted;
        this.authority = authority;
    }

    /// @param directory the directory for the server's files
    public static Slapd open(Path directory) throws Exception {
        // Debian builds slapd with GnuTLS, which cannot read the JDK's elliptic curve keys.
        PemFiles own = PemFiles.make(directory, "slapd", KeyType.RSA_2048);
        Path data = Files.createDirectory(directory.resolve("data"));
        Path file = Files.writeString(directory.resolve("slapd.conf"), """
                include /etc/ldap/schema/core.schema
                include /etc/ldap/schema/cosine.schema
                include /etc/ldap/schema/nis.schema
                include /etc/ldap/schema/inetorgperson.schema
                modulepath /usr/lib/ldap
                moduleload back_mdb
                moduleload ppolicy
                TLSCertificateFile %s
                TLSCertificateKeyFile %s
                pidfile %s
                database mdb
                suffix %s
                rootdn %s
                rootpw %s
                directory %s
                dbnosync
                overlay ppolicy
                """.formatted(
                        own.certificate(), own.key(), directory.resolve("slapd.pid"), BASE, ROOT, PASSWORD, data));
        int plain = FreePort.next();
        int encrypted = FreePort.next();
        String addresses = "ldap://127.0.0.1:%1$d ldap://127.0.0.2:%1$d ldaps://127.0.0.1:%2$d ldaps://127.0.0.2:%2$d"
                .formatted(plain, encrypted);
        // Lower the open file limit, because slapd allocates a table of that size.
        Process process = new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -n 1024; exec \"$@\"",
                        "sh",
                        PROGRAM,
                        "-d",
                        "none",
                        "-f",
                        file.toString(),
                        "-h",
                        addresses)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
        Slapd slapd = new Slapd(process, plain, encrypted, own.certificate());
        Await.until("slapd listens", slapd::isListening);
        slapd.add("""
                dn: %s
                objectClass: domain
                """.formatted(BASE));
        return slapd;
    }

    /// @param ldif entries in LDIF format (RFC 2849)
    public void add(String ldif) throws Exception {
        try (LDAPConnection connection = new LDAPConnection("127.0.0.1", plain, ROOT, PASSWORD);
                LDIFReader entries = new LDIFReader(new ByteArrayInputStream(ldif.getBytes(StandardCharsets.UTF_8)))) {
            for (var entry = entries.readEntry(); entry != null; entry = entries.readEntry()) connection.add(entry);
        }
    }

    /// @param ldif the lines of an LDIF modify record
    public void change(String name, String... ldif) throws Exception {
        try (LDAPConnection connection = new LDAPConnection("127.0.0.1", plain, ROOT, PASSWORD)) {
            String[] lines = new String[ldif.length + 2];
            lines[0] = "dn: " + name;
            lines[1] = "changetype: modify";
            System.arraycopy(ldif, 0, lines, 2, ldif.length);
            connection.modify(lines);
        }
    }

    /// @param shortName the entry's new relative DN
    public void rename(String name, String shortName) throws Exception {
        try (LDAPConnection connection = new LDAPConnection("127.0.0.1", plain, ROOT, PASSWORD)) {
            connection.modifyDN(name, shortName, true);
        }
    }

    public void delete(String name) throws Exception {
        try (LDAPConnection connection = new LDAPConnection("127.0.0.1", plain, ROOT, PASSWORD)) {
            connection.delete(name);
        }
    }

    /// Returns the URL of the plain LDAP port, which supports StartTLS.
    public String plain() {
        return "ldap://127.0.0.1:" + plain;
    }

    public String encrypted() {
        return "ldaps://127.0.0.1:" + encrypted;
    }

    /// Returns the CA file for the server's certificate.
    public Path authority() {
        return authority;
    }

    private boolean isListening() throws IOException {
        if (!process.isAlive())
            throw new AssertionError("slapd ended: " + Files.readString(authority.resolveSibling("output")));
        try (Socket probe = new Socket("127.0.0.1", plain)) {
            return probe.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    @Override
    public void close() throws InterruptedException {
        process.destroy();
        if (!process.waitFor(10, TimeUnit.SECONDS)) process.destroyForcibly().waitFor();
    }
}
