package org.carrel.feature.setup;

import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.ValueParsers;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.config.HostClaims;
import org.carrel.config.SettingsReader;
import org.carrel.domain.user.UserId;
import org.carrel.feature.setup.SetupAnswers.Https;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The questions of `carrel setup`, and the flags that answer them.
final class SetupQuestions {
    @Option(
            names = "--https",
            paramLabel = "MODE",
            description = "How to serve HTTPS: automatic, files, proxy or none.")
    Optional<String> https = Optional.empty();

    @Option(names = "--host", paramLabel = "NAME", description = "Host name of the portal, such as r.lab.example.")
    Optional<String> host = Optional.empty();

    @Option(
            names = "--session-domain",
            paramLabel = "NAME",
            description = "Wildcard name for sessions, such as *.r-content.example, or none for path mode.")
    Optional<String> sessionDomain = Optional.empty();

    @Option(
            names = "--content-host",
            paramLabel = "NAME",
            description = "Second host name that serves editors if there is no wildcard name, or none.")
    Optional<String> contentHost = Optional.empty();

    @Option(names = "--admin", paramLabel = "USER", description = "User name of the first administrator.")
    Optional<String> administrator = Optional.empty();

    @Option(
            names = "--install",
            paramLabel = "LIST",
            description = "Software to install: r, jupyter, rstudio, a list such as r,rstudio, or none.")
    Optional<String> install = Optional.empty();

    @Option(names = "--cluster", negatable = true, description = "Whether more machines will follow.")
    @Nullable
    Boolean cluster;

    @Option(names = "--accept-terms", description = "Accept the certificate authority's terms of service.")
    boolean acceptTerms;

    @Option(
            names = "--dns-hook",
            paramLabel = "FILE",
            description = "Program that creates DNS records for an automatic wildcard certificate.")
    Optional<String> dnsHook = Optional.empty();

    @Option(
            names = "--dns-wait",
            paramLabel = "TIME",
            description = "How long DNS changes take to spread (default: 1m).")
    Optional<String> dnsWait = Optional.empty();

    @Option(
            names = "--acme-challenge",
            paramLabel = "TYPE",
            description = "How the portal's name is validated: http (default) or dns.")
    Optional<String> challenge = Optional.empty();

    @Option(names = "--email", paramLabel = "ADDRESS", description = "Contact address for the certificate authority.")
    Optional<String> email = Optional.empty();

    @Option(
            names = "--acme-directory",
            paramLabel = "URL",
            description = "ACME directory of the certificate authority (default: Let's Encrypt).")
    Optional<String> directory = Optional.empty();

    @Option(
            names = "--acme-ca-file",
            paramLabel = "FILE",
            description = "CA certificates to trust for the ACME directory.")
    Optional<String> caFile = Optional.empty();

    @Option(names = "--acme-key-id", paramLabel = "ID", description = "Key ID for external account binding.")
    Optional<String> keyId = Optional.empty();

    @Option(
            names = "--acme-hmac-key-file",
            paramLabel = "FILE",
            description = "File with the key for external account binding.")
    Optional<String> hmacKeyFile = Optional.empty();

    @Option(
            names = "--certificate",
            paramLabel = "FILE",
            description = "Certificate chain in PEM, DER, P7B or PFX format, for --https files.")
    Optional<String> certificate = Optional.empty();

    @Option(names = "--key", paramLabel = "FILE", description = "Private key, unless the certificate file has it.")
    Optional<String> key = Optional.empty();

    @Option(
            names = CertificateQuestions.PASSWORD_FLAG,
            paramLabel = "FILE",
            description = "File with the password of a PFX file or an encrypted key.")
    Optional<String> keyPasswordFile = Optional.empty();

    @Option(
            names = "--proxy",
            paramLabel = "ADDRESS",
            description = "IP address that the proxy connects from, for --https proxy.")
    Optional<String> proxy = Optional.empty();

    /// @param currentContentHost the content host in the settings, which stays unless an answer replaces it
    SetupAnswers ask(Prompter prompter, Optional<String> currentContentHost) throws CommandException {
        String mode = prompter.ask(
                "--https",
                https,
                SetupMessages.HTTPS_QUESTION,
                "automatic",
                ValueParsers.oneOf(List.of("automatic", "files", "proxy", "none")));
        rejectUnusedFlags(mode);
        Optional<String> portal = Optional.empty();
        Optional<String> wildcard = Optional.empty();
        Optional<String> editors = Optional.empty();
        if (!mode.equals("none")) {
            portal = Optional.of(prompter.ask(
                    "--host",
                    host,
                    "Host name that users will open, such as r.lab.example",
                    "",
                    HostClaims::parseHost));
            wildcard = prompter.ask(
                            "--session-domain",
                            sessionDomain.or(() -> contentHost.map(_ -> "none")),
                            SetupMessages.domainQuestion(mode.equals("automatic")),
                            "",
                            SettingsReader::domain)
                    .map(domain -> "*." + domain);
            // COMPAT(0.17.0): A command that has `--session-domain` is complete without this answer, as in earlier
            // versions.
            if (contentHost.isPresent() || (wildcard.isEmpty() && sessionDomain.isEmpty()))
                editors = prompter.ask(
                        "--content-host",
                        contentHost,
                        SetupMessages.CONTENT_HOST_QUESTION,
                        currentContentHost.orElse("none"),
                        SetupQuestions::hostOrNone);
            else if (wildcard.isEmpty()) editors = currentContentHost;
        }
        Https encryption = switch (mode) {
            case "automatic" -> askAutomatic(prompter, wildcard.isPresent());
            case "files" ->
                new SetupAnswers.OwnFiles(new CertificateQuestions(certificate, key, keyPasswordFile).ask(prompter));
            case "proxy" ->
                new SetupAnswers.BehindProxy(prompter.ask(
                        "--proxy",
                        proxy,
                        "IP address that the proxy connects from",
                        "127.0.0.1",
                        SetupQuestions::address));
            default -> new SetupAnswers.LocalOnly();
        };
        UserId user = prompter.ask(
                "--admin", administrator, "User name of the first administrator", "", SetupQuestions::user);
        List<Software> software = askSoftware(prompter);
        boolean isCluster = prompter.askYesOrNo(
                "--cluster or --no-cluster", Optional.ofNullable(cluster), "Will you add more machines?");
        prompter.remember(isCluster ? "--cluster" : "--no-cluster");
        return new SetupAnswers(encryption, portal, wildcard, editors, user, software, isCluster);
    }

    List<Software> askSoftware(Prompter prompter) throws CommandException {
        return prompter.ask("--install", install, SetupMessages.SOFTWARE_QUESTION, "r", Software::parse);
    }

    /// Returns whether `--install` is the only one of these flags that was given.
    boolean namesOnlySoftware() {
        return install.filter(list -> !list.equals("none")).isPresent() && namesNoSettings();
    }

    boolean namesNothing() {
        return install.isEmpty() && namesNoSettings();
    }

    private boolean namesNoSettings() {
        return cluster == null
                && !acceptTerms
                && keyPasswordFile.isEmpty()
                && Stream.of(https, host, sessionDomain, contentHost, administrator, certificate, key, proxy)
                        .allMatch(Optional::isEmpty)
                && acmeFlags().stream().allMatch(flag -> flag.value().isEmpty());
    }

    private Https askAutomatic(Prompter prompter, boolean hasWildcard) throws CommandException {
        Map<String, String> settings = new LinkedHashMap<>();
        Function<String, String> path = text -> file(text).toString();
        for (AcmeFlag flag : acmeFlags())
            if (flag.value().isPresent())
                settings.put(
                        flag.key(),
                        prompter.accept(flag.name(), flag.value().get(), flag.isFile() ? path : String::strip));
        // An authority may have validated the domains of an external account in advance.
        if (hasWildcard && dnsHook.isEmpty() && keyId.isEmpty())
            settings.put("dns-hook", prompter.ask("--dns-hook", dnsHook, SetupMessages.HOOK_QUESTION, "", path));
        if (!prompter.askYesOrNo(
                "--accept-terms",
                acceptTerms ? Optional.of(true) : Optional.empty(),
                SetupMessages.termsQuestion(directory)))
            throw new CommandException(
                    ExitCode.FAILED, "Automatic HTTPS requires that you accept the terms. Nothing was changed.");
        prompter.remember("--accept-terms");
        return new SetupAnswers.Automatic(settings);
    }

    /// A flag that sets the key of the same name in `tls.acme`. The settings reader validates the value.
    private record AcmeFlag(String name, Optional<String> value, boolean isFile) {
        String key() {
            return name.replaceFirst("--(acme-)?", "");
        }
    }

    private List<AcmeFlag> acmeFlags() {
        return List.of(
                new AcmeFlag("--email", email, false),
                new AcmeFlag("--acme-directory", directory, false),
                new AcmeFlag("--acme-ca-file", caFile, true),
                new AcmeFlag("--acme-key-id", keyId, false),
                new AcmeFlag("--acme-hmac-key-file", hmacKeyFile, true),
                new AcmeFlag("--acme-challenge", challenge, false),
                new AcmeFlag("--dns-wait", dnsWait, false),
                new AcmeFlag("--dns-hook", dnsHook, true));
    }

    private void rejectUnusedFlags(String mode) throws CommandException {
        Map<String, Optional<String>> unused = new TreeMap<>();
        if (mode.equals("none")) unused.putAll(Map.of("--host", host, "--session-domain", sessionDomain));
        if (mode.equals("none")) unused.put("--content-host", contentHost);
        if (!mode.equals("files")) unused.putAll(Map.of("--certificate", certificate, "--key", key));
        if (!mode.equals("files")) unused.put(CertificateQuestions.PASSWORD_FLAG, keyPasswordFile);
        if (!mode.equals("proxy")) unused.put("--proxy", proxy);
        if (!mode.equals("automatic")) acmeFlags().forEach(flag -> unused.put(flag.name(), flag.value()));
        unused.values().removeIf(Optional::isEmpty);
        if (!unused.isEmpty())
            throw new CommandException(
                    ExitCode.USAGE, String.join(", ", unused.keySet()) + " cannot be used with --https " + mode + ".");
    }

    private static Optional<String> hostOrNone(String text) {
        return text.equals("none") ? Optional.empty() : Optional.of(HostClaims.parseHost(text));
    }

    static Path file(String text) {
        Path file = Path.of(text).toAbsolutePath().normalize();
        if (!Files.isRegularFile(file)) throw new InvalidValueException("must be an existing file", text);
        return file;
    }

    private static InetAddress address(String text) {
        try {
            return InetAddress.ofLiteral(text);
        } catch (IllegalArgumentException invalid) {
            throw new InvalidValueException("must be an IP address such as 127.0.0.1", text);
        }
    }

    private static UserId user(String text) {
        return UserId.ofTyped(text)
                .orElseThrow(() -> new InvalidValueException(
                        "must be an unreserved user name of 1 to 64 characters (a-z 0-9 _ . @ -)", text));
    }
}
