package org.carrel.base.mail;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.domain.user.MailAddress;

/// The settings of the SMTP server through which Carrel sends email.
/// @param server `smtps://host:port` for implicit TLS, or `smtp://host:port` for a connection that starts unencrypted
/// @param requireTls whether StartTLS is required before anything is sent; `smtps` is always encrypted
/// @param from the sender address
/// @param user the account that Carrel authenticates as, or empty for no authentication
/// @param passwordFile a file with the password of `user` on one line
/// @param caFile a PEM file with the CA of the server's certificate, or empty to use the system trust store
/// @param oauth the OAuth client, if any; `passwordFile` then holds the client secret
/// @param perMinute the maximum number of emails that a node sends in a minute
public record MailSettings(
        URI server,
        boolean requireTls,
        MailAddress from,
        Optional<String> user,
        Optional<Path> passwordFile,
        Optional<Path> caFile,
        Optional<OAuth> oauth,
        int perMinute) {
    /// The limit of Microsoft 365.
    private static final int DEFAULT_PER_MINUTE = 30;

    private static final Pattern SERVER =
            Pattern.compile("smtps?://([A-Za-z0-9.-]+|\\[[0-9a-fA-F:.]+\\])(:\\d{1,5})?/?");
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d+){3}|\\[::1\\]");
    /// The port for message submission (RFC 6409).
    private static final int SUBMISSION_PORT = 587;
    /// The port for message submission over implicit TLS (RFC 8314).
    private static final int TLS_SUBMISSION_PORT = 465;

    /// An OAuth client that may send mail as `user`.
    public record OAuth(URI tokenUrl, String clientId, String scope) {
        private static Optional<OAuth> read(SectionReader section) {
            Optional<URI> url = section.value("token-url", OAuth::url);
            Optional<String> client = section.string("client-id");
            String scope = section.string("scope").orElse("https://outlook.office365.com/.default");
            section.rejectUnknownKeys();
            for (String needed : List.of("token-url", "client-id"))
                if (!section.has(needed)) section.error(needed, "is missing");
            return url.flatMap(it -> client.map(id -> new OAuth(it, id, scope)));
        }

        private static URI url(String text) {
            URI url = URI.create(text);
            boolean isSafe = url.getHost() != null
                    && (text.startsWith("https://")
                            || text.startsWith("http://")
                                    && LOOPBACK.matcher(url.getHost()).matches());
            if (!isSafe) throw new InvalidValueException("must be an https:// URL", text);
            return url;
        }
    }

    /// Returns the settings, or reports an error and returns empty if a required setting is missing.
    public static Optional<MailSettings> read(SectionReader section, Path base) {
        Optional<URI> server = section.value("server", MailSettings::server);
        Optional<MailAddress> from = section.value("from", MailSettings::address);
        Optional<String> user = section.string("user");
        Optional<Path> password = file(section, "password-file", base);
        Optional<Path> authorities = file(section, "ca-file", base);
        Optional<OAuth> oauth = section.section("oauth").flatMap(OAuth::read);
        if (oauth.isPresent() && user.isEmpty())
            section.error("oauth", "requires `user` (the mailbox) and `password-file` (the client secret)");
        boolean isLoopback =
                server.filter(it -> LOOPBACK.matcher(it.getHost()).matches()).isPresent();
        boolean requireTls = section.has("require-tls") ? section.flag("require-tls") : !isLoopback;
        int perMinute = section.number("per-minute", 10, 60_000, DEFAULT_PER_MINUTE);
        section.rejectUnknownKeys();
        if (!section.has("server")) section.error("server", "is missing");
        if (!section.has("from")) section.error("from", "is missing");
        if (user.isPresent() != password.isPresent() && section.has("user") != section.has("password-file"))
            section.error(user.isPresent() ? "password-file" : "user", "is missing");
        if (server.isEmpty() || from.isEmpty()) return Optional.empty();
        if (user.isPresent()
                && !requireTls
                && !isLoopback
                && server.get().getScheme().equals("smtp"))
            section.error("require-tls", "must be true when a password is sent to the mail server");
        return Optional.of(
                new MailSettings(server.get(), requireTls, from.get(), user, password, authorities, oauth, perMinute));
    }

    private static Optional<Path> file(SectionReader section, String key, Path base) {
        Optional<Path> file = section.file(key, base);
        if (file.isPresent() && Files.notExists(file.get()))
            section.error(key, "refers to a file that does not exist: " + file.get());
        return file;
    }

    public static MailAddress address(String text) {
        if (!MailAddress.isWellFormed(text))
            throw new InvalidValueException("must be an email address such as ada@lab.example", text);
        return new MailAddress(text);
    }

    private static URI server(String text) {
        if (!SERVER.matcher(text).matches())
            throw new InvalidValueException("must be a URL such as smtp://mail.lab.example:587", text);
        URI given = URI.create(text);
        if (given.getPort() > 65535) throw new InvalidValueException("must have a port number of at most 65535", text);
        if (given.getPort() > 0) return given;
        return URI.create(given.getScheme() + "://" + given.getHost() + ":"
                + (given.getScheme().equals("smtps") ? TLS_SUBMISSION_PORT : SUBMISSION_PORT));
    }
}
