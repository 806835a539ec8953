package org.carrel.config;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.domain.app.Attachment;
import org.carrel.domain.kind.AppKinds;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.user.SystemAccountMapping;

/// Reads the settings that attach an app to a server that is already running: `rserver`, `secure-cookie-key` and
/// `accounts`.
final class AttachmentReader {
    private static final Pattern LOOPBACK = Pattern.compile("(?:(?:127\\.0\\.0\\.1|localhost):)?([0-9]{1,5})");

    private AttachmentReader() {}

    /// Returns the attachment, or empty if the settings are absent or incomplete. Incomplete settings are reported
    /// as an error.
    static Optional<Attachment> read(SectionReader section, AppKinds kinds, Optional<KindId> kind, boolean service) {
        Optional<Endpoint> server = section.find(AppKeys.RSERVER);
        Optional<String> key = section.find(AppKeys.SECURE_COOKIE_KEY);
        Optional<SystemAccountMapping> accounts = AccountReader.read(section, AppKeys.ACCOUNTS);
        if (!section.has(AppKeys.RSERVER)) {
            section.forbid(
                    List.of(AppKeys.SECURE_COOKIE_KEY, AppKeys.ACCOUNTS),
                    "can only be used when `rserver` is set to the address of a running RStudio Server");
            return Optional.empty();
        }
        if (kind.isPresent() && !kinds.has(kind.get(), KindTrait.ATTACHES) || service) {
            section.error(
                    AppKeys.RSERVER,
                    "can only be used for apps of kind " + kinds.namesWith(KindTrait.ATTACHES)
                            + " that are not services");
            return Optional.empty();
        }
        if (!section.has(AppKeys.SECURE_COOKIE_KEY))
            section.error(
                    AppKeys.RSERVER,
                    "requires the setting `secure-cookie-key`. Set it to the key file that"
                            + " RStudio Server uses to authenticate users, usually"
                            + " /var/lib/rstudio-server/secure-cookie-key. The file must be the same on all nodes");
        if (accounts.filter(SystemAccountMapping::isEmpty).isPresent())
            section.error(
                    AppKeys.RSERVER,
                    "requires the setting `accounts`, which maps users to system accounts. Example: {ada:"
                            + " alovelace}. To map every user to the account with the same name, use {\"*\": \"*\"}");
        if (accounts.stream()
                .flatMap(rule -> rule.accounts().values().stream())
                .anyMatch(SystemAccountMapping::hasAffix))
            section.error(
                    AppKeys.ACCOUNTS, "cannot contain a pattern with a prefix or a suffix; list these users by name");
        if (server.isEmpty()
                || key.isEmpty()
                || accounts.filter(rule -> !rule.isEmpty()).isEmpty()) return Optional.empty();
        return Optional.of(new Attachment(server.get(), key.get(), accounts.get()));
    }

    static Endpoint server(String text) {
        if (text.startsWith("/")) return new Endpoint.Unix(text);
        Matcher port = LOOPBACK.matcher(text);
        if (!port.matches() || !isPort(Integer.parseInt(port.group(1))))
            throw new InvalidValueException(
                    "must be the path of RStudio Server's socket (its www-socket option) or a"
                            + " loopback port, such as /run/rstudio-server/rserver.sock or 127.0.0.1:8787",
                    text);
        return new Endpoint.Tcp(Integer.parseInt(port.group(1)));
    }

    private static boolean isPort(int number) {
        return number >= 1 && number <= 65_535;
    }

    static String keyFile(String text) {
        if (!text.startsWith("/")) throw new InvalidValueException("must be the absolute path of a file", text);
        return text;
    }
}
