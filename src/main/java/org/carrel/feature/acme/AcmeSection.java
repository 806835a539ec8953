package org.carrel.feature.acme;

import static org.carrel.base.yaml.ValueType.arguments;
import static org.carrel.base.yaml.ValueType.duration;
import static org.carrel.base.yaml.ValueType.flag;
import static org.carrel.base.yaml.ValueType.oneOf;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;
import static org.carrel.base.yaml.ValueType.text;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.file.CaFile;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.cluster.trust.Role;
import org.carrel.config.CoreKeys;
import org.carrel.config.Settings;
import org.carrel.config.SettingsCheck;
import org.carrel.config.SettingsSection;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Service;
import org.carrel.domain.route.Addresses;

/// Reads `tls.acme`, and describes it for `carrel check`. Nothing in this class contacts the certificate authority.
final class AcmeSection extends SettingsSection<Optional<AcmeSettings>> {
    private static final URI LETS_ENCRYPT = URI.create("https://acme-v02.api.letsencrypt.org/directory");
    private static final Duration DEFAULT_DNS_WAIT = Duration.ofMinutes(1);
    private static final Duration MAX_DNS_WAIT = Duration.ofMinutes(30);

    /// The limit of Let's Encrypt for one certificate.
    private static final int MAX_NAMES = 100;

    private static final Setting<Void> ACME =
            Setting.of("acme", section()).help("Automatic certificates from an ACME authority.");
    private static final Setting<Boolean> ACCEPT_TERMS = ACME.declare("accept-terms", flag())
            .byDefault(false)
            .describeDefault("required")
            .help("Must be `true`, which accepts the authority's terms of service.");
    private static final Setting<URI> DIRECTORY = ACME.declare("directory", parsedBy(AcmeSection::directory))
            .byDefault(LETS_ENCRYPT)
            .describeDefault("Let's Encrypt")
            .help("The HTTPS URL of the authority's ACME directory.");
    private static final Setting<String> EMAIL = ACME.declare("email", parsedBy(AcmeSection::email))
            .help("The contact address for a new account. A change does not update an existing account.");
    private static final Setting<String> CA_FILE = ACME.declare("ca-file", text())
            .describeDefault("the machine's authorities")
            .help("A PEM file with the CA certificates to trust for connections to the authority.");
    private static final Setting<String> CHALLENGE = ACME.declare("challenge", oneOf(List.of("http", "dns")))
            .byDefault("http")
            .help("How the names in `hosts` are validated: `http` (HTTP-01) or `dns` (DNS-01).");
    private static final Setting<List<String>> DNS_HOOK = ACME.declare("dns-hook", arguments())
            .help("The absolute path of the hook and its first arguments, as a list.");
    private static final Setting<Duration> DNS_WAIT = ACME.declare("dns-wait", duration(Duration.ZERO, MAX_DNS_WAIT))
            .byDefault(DEFAULT_DNS_WAIT)
            .help("How long to wait for new DNS records to reach all name servers, from {range}.");
    private static final Setting<String> KEY_ID =
            ACME.declare("key-id", parsedBy(AcmeSection::keyId)).help("The key ID for external account binding.");
    private static final Setting<String> HMAC_KEY_FILE = ACME.declare("hmac-key-file", text())
            .help("The file that contains the Base64 HMAC key for external account binding.");

    AcmeSection() {
        super(CoreKeys.TLS.withOnly(ACME));
    }

    @Override
    protected Optional<AcmeSettings> read(SectionReader top, Path base, Settings core) {
        SectionReader tls = top.sectionOrEmpty(CoreKeys.TLS);
        return tls.section(ACME).map(acme -> {
            AcmeSettings settings = new AcmeSettings(
                    names(core.http()),
                    acme.get(DIRECTORY),
                    acme.find(EMAIL),
                    acme.file(CA_FILE, base),
                    dns(acme),
                    externalAccount(acme, base));
            if (!acme.get(ACCEPT_TERMS))
                tls.error(
                        ACME,
                        "requires `accept-terms: true`, which accepts the terms of service of "
                                + (settings.directory().equals(LETS_ENCRYPT)
                                        ? "Let's Encrypt (https://letsencrypt.org/repository/)"
                                        : settings.directory().getHost()));
            checkNames(tls, settings, core.http().contentHost());
            acme.rejectUnknownKeys();
            return settings;
        });
    }

    private static List<String> names(Settings.Http http) {
        return Stream.concat(
                        Stream.concat(http.hosts().stream(), http.contentHost().stream())
                                .filter(host -> !host.equals("localhost") && !Addresses.isIpAddress(host)),
                        http
                                .contentDomain()
                                .filter(domain -> !domain.equals("localhost"))
                                .map(domain -> "*." + domain)
                                .stream())
                .distinct()
                .toList();
    }

    private static void checkNames(SectionReader tls, AcmeSettings settings, Optional<String> contentHost) {
        List<String> names = settings.names();
        if (names.stream().allMatch(name -> name.startsWith("*.") || contentHost.equals(Optional.of(name))))
            tls.error(ACME, "requires the portal's DNS name in `hosts`, such as r.lab.example");
        if (names.size() > MAX_NAMES) tls.error(ACME, "supports at most " + MAX_NAMES + " names; shorten `hosts`");
        // An authority may have validated the domains of an external account in advance.
        if (settings.dns().isEmpty()
                && settings.externalAccount().isEmpty()
                && names.stream().anyMatch(settings::usesDnsFor))
            tls.error(
                    ACME,
                    "requires `dns-hook`, because the wildcard " + names.getLast()
                            + " can be validated only through DNS. Add the hook, or remove `sessions.domain`");
    }

    private static Optional<AcmeSettings.Dns> dns(SectionReader acme) {
        List<String> hook = acme.get(DNS_HOOK);
        Duration delay = acme.get(DNS_WAIT);
        boolean isForAllNames = acme.get(CHALLENGE).equals("dns");
        if (hook.isEmpty()) {
            if (isForAllNames) acme.error(CHALLENGE, "requires `dns-hook` if it is `dns`");
            return Optional.empty();
        }
        if (!hook.getFirst().matches("/\\P{Cntrl}+"))
            acme.error(DNS_HOOK, "must start with the absolute path of a program");
        return Optional.of(new AcmeSettings.Dns(hook, delay, isForAllNames));
    }

    private static Optional<AcmeSettings.ExternalAccount> externalAccount(SectionReader acme, Path base) {
        Optional<String> id = acme.find(KEY_ID);
        Optional<Path> key = acme.file(HMAC_KEY_FILE, base);
        if (id.isPresent() && !acme.has(HMAC_KEY_FILE)) acme.error(KEY_ID, "requires `hmac-key-file`");
        if (key.isPresent() && !acme.has(KEY_ID)) acme.error(HMAC_KEY_FILE, "requires `key-id`");
        return id.flatMap(it -> key.map(file -> new AcmeSettings.ExternalAccount(it, file)));
    }

    private static URI directory(String text) {
        try {
            URI url = new URI(text);
            if ("https".equals(url.getScheme()) && url.getHost() != null && url.getUserInfo() == null) return url;
        } catch (URISyntaxException _) {
            // The error is reported below.
        }
        throw new InvalidValueException("must be an HTTPS URL such as https://ca.lab.example/acme/directory", text);
    }

    private static String email(String text) {
        if (text.matches("[\\w.+'=-]{1,64}@[\\w.-]{1,253}")) return text;
        throw new InvalidValueException("must be one email address such as it@lab.example", text);
    }

    private static String keyId(String text) {
        if (text.matches("\\p{Graph}{1,256}")) return text;
        throw new InvalidValueException("must have 1 to 256 ASCII characters, without spaces", text);
    }

    @Override
    protected List<String> warnings(Settings settings, SettingsCheck.MachineChecks checks) {
        if (settings.of(this).isEmpty() || !settings.node().roles().contains(Role.GATEWAY)) return List.of();
        AcmeSettings acme = settings.of(this).get();
        List<String> warnings = new ArrayList<>(fileProblems(acme, checks));
        if (!acme.names().stream().allMatch(acme::usesDnsFor)
                && settings.http().listen().stream().noneMatch(it -> it.port() == 80 && !it.isLoopback()))
            warnings.add("the certificate authority validates host names on port 80; add 0.0.0.0:80 to the end of"
                    + " `listen`, unless that port is forwarded to Carrel");
        for (App app : settings.catalog().apps())
            for (String host : app.service().map(Service::hosts).orElse(List.of()))
                warnings.add("the certificate from tls.acme does not cover " + host + " of apps." + app.id()
                        + "; use the service's default address, or your own certificate");
        return warnings;
    }

    private static List<String> fileProblems(AcmeSettings acme, SettingsCheck.MachineChecks checks) {
        List<String> problems = new ArrayList<>();
        Optional<Path> program = acme.dns().map(dns -> Path.of(dns.hook().getFirst()));
        if (program.isPresent() && !(Files.isRegularFile(program.get()) && Files.isExecutable(program.get())))
            problems.add(
                    "tls.acme.dns-hook " + program.get() + " is not an executable file; install it on every gateway");
        for (Optional<Path> file : List.of(program, acme.caFile()))
            file.flatMap(checks::readProblem).ifPresent(problem -> problems.add(file.get() + ": " + problem.message()));
        try {
            if (acme.caFile().isPresent()) CaFile.trusting(acme.caFile());
            if (acme.externalAccount().isPresent()) acme.externalAccount().get().readKey();
        } catch (IOException unusable) {
            problems.add(String.valueOf(unusable.getMessage()));
        }
        return problems;
    }

    @Override
    protected List<String> summary(Settings settings) {
        return settings
                .of(this)
                .map(acme -> "gets a certificate for " + String.join(", ", acme.names()) + " from "
                        + acme.directory().getHost())
                .stream()
                .toList();
    }
}
