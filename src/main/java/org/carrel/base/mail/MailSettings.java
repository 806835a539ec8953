package org.carrel.base.mail;

import static org.carrel.base.yaml.ValueType.flag;
import static org.carrel.base.yaml.ValueType.number;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;
import static org.carrel.base.yaml.ValueType.text;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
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

    private static final Pattern SERVER_FORMAT =
            Pattern.compile("smtps?://([A-Za-z0-9.-]+|\\[[0-9a-fA-F:.]+\\])(:\\d{1,5})?/?");
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d+){3}|\\[::1\\]");
    /// The port for message submission (RFC 6409).
    private static final int SUBMISSION_PORT = 587;
    /// The port for message submission over implicit TLS (RFC 8314).
    private static final int TLS_SUBMISSION_PORT = 465;

    public static final Setting<Void> MAIL = Setting.of("mail", section())
            .scope(SettingScope.GATEWAYS)
            .help("The mail server for invitations and alerts.");
    private static final Setting<URI> SERVER = MAIL.declare("server", parsedBy(MailSettings::server))
            .help("The URL of the SMTP server, such as `smtp://mail.lab.example:587`. For implicit TLS, use a"
                    + " URL such as `smtps://mail.lab.example:465`.");
    private static final Setting<MailAddress> FROM = MAIL.declare("from", parsedBy(MailSettings::address))
            .help("The sender address of Carrel's emails. This key is required if you set `mail.server`.");
    private static final Setting<String> USER = MAIL.declare("user", text()).help("The user name for the SMTP server.");
    private static final Setting<String> PASSWORD_FILE = MAIL.declare("password-file", text())
            .help("A file that contains the password for the SMTP server, or the client secret for OAuth.");
    private static final Setting<Integer> PER_MINUTE = MAIL.declare("per-minute", number(10, 60_000))
            .byDefault(DEFAULT_PER_MINUTE)
            .help("The maximum number of emails that each node sends in a minute, from {range}. The default is"
                    + " the limit of Microsoft 365. If your server allows more, raise it to send long lists faster.");
    private static final Setting<Boolean> REQUIRE_TLS = MAIL.declare("require-tls", flag())
            .describeDefault("`true`, or `false` for a server on a loopback address")
            .help("If `true`, Carrel sends mail to an `smtp://` server only after STARTTLS has succeeded.");
    private static final Setting<String> CA_FILE = MAIL.declare("ca-file", text())
            .help("A PEM file with the CA certificate for the SMTP server. Set this key if a private"
                    + " certificate authority signed the server's certificate.");
    private static final Setting<Void> OAUTH =
            MAIL.declare("oauth", section()).help("Authentication to the mail server with OAuth.");
    private static final Setting<URI> TOKEN_URL = OAUTH.declare("token-url", parsedBy(OAuth::url))
            .help("The URL of the token endpoint. Set it if Carrel must authenticate to the SMTP server with"
                    + " OAuth instead of a password.");
    private static final Setting<String> CLIENT_ID =
            OAUTH.declare("client-id", text()).help("The client ID for OAuth.");
    private static final Setting<String> SCOPE = OAUTH.declare("scope", text())
            .byDefault("https://outlook.office365.com/.default")
            .help("The scope that Carrel requests for the OAuth access token.");

    /// An OAuth client that may send mail as `user`.
    public record OAuth(URI tokenUrl, String clientId, String scope) {
        private static Optional<OAuth> read(SectionReader section) {
            Optional<URI> url = section.find(TOKEN_URL);
            Optional<String> client = section.find(CLIENT_ID);
            String scope = section.get(SCOPE);
            section.rejectUnknownKeys();
            for (Setting<?> needed : List.of(TOKEN_URL, CLIENT_ID))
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
        Optional<URI> server = section.find(SERVER);
        Optional<MailAddress> from = section.find(FROM);
        Optional<String> user = section.find(USER);
        Optional<Path> password = file(section, PASSWORD_FILE, base);
        Optional<Path> authorities = file(section, CA_FILE, base);
        Optional<OAuth> oauth = section.section(OAUTH).flatMap(OAuth::read);
        if (oauth.isPresent() && user.isEmpty())
            section.error(OAUTH, "requires `user` (the mailbox) and `password-file` (the client secret)");
        boolean isLoopback =
                server.filter(it -> LOOPBACK.matcher(it.getHost()).matches()).isPresent();
        boolean requireTls = section.find(REQUIRE_TLS).orElse(!isLoopback);
        int perMinute = section.get(PER_MINUTE);
        section.rejectUnknownKeys();
        if (!section.has(SERVER)) section.error(SERVER, "is missing");
        if (!section.has(FROM)) section.error(FROM, "is missing");
        if (user.isPresent() != password.isPresent() && section.has(USER) != section.has(PASSWORD_FILE))
            section.error(user.isPresent() ? PASSWORD_FILE : USER, "is missing");
        if (server.isEmpty() || from.isEmpty()) return Optional.empty();
        if (user.isPresent()
                && !requireTls
                && !isLoopback
                && server.get().getScheme().equals("smtp"))
            section.error(REQUIRE_TLS, "must be true when a password is sent to the mail server");
        return Optional.of(
                new MailSettings(server.get(), requireTls, from.get(), user, password, authorities, oauth, perMinute));
    }

    private static Optional<Path> file(SectionReader section, Setting<String> key, Path base) {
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
        if (!SERVER_FORMAT.matcher(text).matches())
            throw new InvalidValueException("must be a URL such as smtp://mail.lab.example:587", text);
        URI given = URI.create(text);
        if (given.getPort() > 65535) throw new InvalidValueException("must have a port number of at most 65535", text);
        if (given.getPort() > 0) return given;
        return URI.create(given.getScheme() + "://" + given.getHost() + ":"
                + (given.getScheme().equals("smtps") ? TLS_SUBMISSION_PORT : SUBMISSION_PORT));
    }
}
