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

/// The server that Carrel's mails go through.
/// @param server       `smtps://host:port` speaks TLS from the beginning, `smtp://host:port` begins without
/// @param requireTls   by StartTLS, before anything is said; what `smtps` does anyway
/// @param from         who its mails are from
/// @param user         whom Carrel signs in as; empty: nobody
/// @param passwordFile of `user`, a line
/// @param caFile       PEM; who vouches for the server's certificate; empty: the machine's trust store
/// @param oauth        if present, `passwordFile` holds this client's secret
public record MailSettings(
        URI server,
        boolean requireTls,
        MailAddress from,
        Optional<String> user,
        Optional<Path> passwordFile,
        Optional<Path> caFile,
        Optional<OAuth> oauth) {
    private static final Pattern SERVER =
            Pattern.compile("smtps?://([A-Za-z0-9.-]+|\\[[0-9a-fA-F:.]+\\])(:\\d{1,5})?/?");
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d+){3}|\\[::1\\]");
    /// RFC 6409
    private static final int SUBMISSION = 587;
    /// RFC 8314
    private static final int SUBMISSIONS = 465;

    /// An OAuth client that may send mail as `user`.
    public record OAuth(URI tokenUrl, String clientId, String scope) {
        private static Optional<OAuth> read(SectionReader section) {
            Optional<URI> url = section.value("token-url", OAuth::url);
            Optional<String> client = section.string("client-id");
            String scope = section.string("scope").orElse("https://outlook.office365.com/.default");
            section.done();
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

    /// @return empty when something is missing, which is reported then
    public static Optional<MailSettings> read(SectionReader section, Path base) {
        Optional<URI> server = section.value("server", MailSettings::server);
        Optional<MailAddress> from = section.value("from", MailSettings::address);
        Optional<String> user = section.string("user");
        Optional<Path> password = file(section, "password-file", base);
        Optional<Path> authorities = file(section, "ca-file", base);
        Optional<OAuth> oauth = section.section("oauth").flatMap(OAuth::read);
        if (oauth.isPresent() && user.isEmpty())
            section.error("oauth", "requires `user` (the mailbox) and `password-file` (the client secret)");
        boolean isHere =
                server.filter(it -> LOOPBACK.matcher(it.getHost()).matches()).isPresent();
        boolean requireTls = section.has("require-tls") ? section.flag("require-tls") : !isHere;
        section.done();
        if (!section.has("server")) section.error("server", "is missing");
        if (!section.has("from")) section.error("from", "is missing");
        if (user.isPresent() != password.isPresent() && section.has("user") != section.has("password-file"))
            section.error(user.isPresent() ? "password-file" : "user", "is missing");
        if (server.isEmpty() || from.isEmpty()) return Optional.empty();
        if (user.isPresent()
                && !requireTls
                && !isHere
                && server.get().getScheme().equals("smtp"))
            section.error("require-tls", "must be true when a password is sent to the mail server");
        return Optional.of(new MailSettings(server.get(), requireTls, from.get(), user, password, authorities, oauth));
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
                + (given.getScheme().equals("smtps") ? SUBMISSIONS : SUBMISSION));
    }
}
