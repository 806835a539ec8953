package org.carrel.config;

import static org.carrel.base.yaml.ValueType.constantOf;
import static org.carrel.base.yaml.ValueType.duration;
import static org.carrel.base.yaml.ValueType.flag;
import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.mapOf;
import static org.carrel.base.yaml.ValueType.oneOf;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;
import static org.carrel.base.yaml.ValueType.text;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.config.Settings.Listen;
import org.carrel.config.Settings.LogFormat;
import org.carrel.config.Settings.ProxySharing;
import org.carrel.domain.Defaults;
import org.carrel.domain.machine.AddressRange;
import org.carrel.domain.user.UidRange;

/// Declares the top-level settings of the core, and its small sections.
public final class CoreKeys {
    static final Setting<Void> TOP_LEVEL = Setting.topLevel();

    static final Setting<String> DEFAULTS = TOP_LEVEL
            .declare("defaults", oneOf(Defaults.versions()))
            .describeDefault("the installation's first version")
            .scope(SettingScope.LOCAL)
            .help("The version whose defaults apply: `0.10` (also for all earlier versions), `0.11` (up to version"
                    + " 0.17) or `0.18`. Set it on every node. A value that you set yourself always"
                    + " takes precedence.");
    static final Setting<List<Listen>> LISTEN = TOP_LEVEL
            .declare("listen", listOf(parsedBy(Listen::of)))
            .byDefault(List.of(new Listen("127.0.0.1", 8080)), "127.0.0.1:8080")
            .scope(SettingScope.LOCAL)
            .help("The address and port on which Carrel listens, such as `0.0.0.0:443` or `[::]:443`. You can"
                    + " also give a list of addresses. If you give only a port, Carrel listens on the loopback"
                    + " interface.");
    static final Setting<List<String>> HOSTS = TOP_LEVEL
            .declare("hosts", listOf(parsedBy(HostClaims::parseHost)))
            .scope(SettingScope.SHARED)
            .help("The host names of the portal. Carrel also accepts `localhost` and the machine's own IP"
                    + " addresses. Requests for any other host name are rejected with status 421.");
    static final Setting<URI> PUBLIC_URL = TOP_LEVEL
            .declare("public-url", parsedBy(text -> OidcSettings.portal(text.replaceFirst("/$", ""))))
            .describeDefault("derived from `hosts`, `tls` and `listen`")
            .scope(SettingScope.SHARED)
            .help("The address at which users reach the portal. Carrel uses this address in invitation links"
                    + " and for OpenID Connect. If you set `trusted-proxies` but not `tls`, the default is"
                    + " `https://` followed by the first name in `hosts`.");
    static final Setting<List<AddressRange>> TRUSTED_PROXIES = TOP_LEVEL
            .declare("trusted-proxies", listOf(parsedBy(Settings::network)))
            .scope(SettingScope.GATEWAYS)
            .help("The IP addresses and address ranges of your [reverse proxies](proxies.md). Carrel trusts the"
                    + " `X-Forwarded-…` headers from these addresses.");
    static final Setting<Boolean> INSECURE = TOP_LEVEL
            .declare("insecure", flag())
            .byDefault(false)
            .scope(SettingScope.GATEWAYS)
            .help("If `true`, Carrel accepts passwords over unencrypted HTTP from other machines, and shows a"
                    + " warning on every page.");
    static final Setting<String> APPS_DIRECTORY = TOP_LEVEL
            .declare("apps-directory", text())
            .byDefault("apps")
            .describeDefault("{default}, next to the settings file")
            .scope(SettingScope.LOCAL)
            .help("The directory that contains [apps](apps.md). Each subdirectory is one app.");
    static final Setting<String> STATE_DIRECTORY = TOP_LEVEL
            .declare("state-directory", text())
            .describeDefault("[`/var/lib/carrel`](install.md#file-locations)")
            .scope(SettingScope.LOCAL)
            .help("The directory for persistent data, such as home directories, logs and the usage ledger.");
    static final Setting<String> RUN_DIRECTORY = TOP_LEVEL
            .declare("run-directory", text())
            .describeDefault("[`/run/carrel`](install.md#file-locations)")
            .scope(SettingScope.LOCAL)
            .help("The directory for sockets. The path can have at most 81 characters.");
    static final Setting<LogFormat> LOG = TOP_LEVEL
            .declare("log", constantOf(LogFormat.class))
            .byDefault(LogFormat.PLAIN)
            .scope(SettingScope.LOCAL)
            .help("The format of Carrel's own log: `plain` or `json`.");
    static final Setting<Duration> DRAIN = TOP_LEVEL
            .declare("drain", duration(Duration.ZERO, Duration.ofHours(1)))
            .byDefault(Duration.ofSeconds(30))
            .scope(SettingScope.SHARED)
            .help("How long Carrel waits for requests in progress when it shuts down, up to `1h`.");
    static final Setting<Duration> UPGRADE_DRAIN = TOP_LEVEL
            .declare("upgrade-drain", duration(Duration.ZERO, Duration.ofDays(1)))
            .byDefault(Settings.DEFAULT_UPGRADE_DRAIN)
            .scope(SettingScope.SHARED)
            .help("How long the old Carrel process waits for requests in progress after an"
                    + " [upgrade](upgrading.md), up to `1d`.");
    public static final Setting<Void> HOMES =
            TOP_LEVEL.declare("homes", section()).help("The storage of home directories.");
    static final Setting<String> HOMES_SHARED = HOMES.declare("shared", text())
            .scope(SettingScope.LOCAL)
            .help("The directory that contains the users' home directories, on a [network file"
                    + " system](homes.md#use-a-network-file-system). Use the same directory on all nodes. When"
                    + " Carrel is started as root, this directory and its parent directories must be writable only"
                    + " by root.");
    static final Setting<Void> SESSIONS =
            TOP_LEVEL.declare("sessions", section()).help("The accounts, host names and logs of sessions.");
    static final Setting<Optional<String>> SESSIONS_DOMAIN = SESSIONS.declare(
                    "domain", parsedBy(SettingsReader::domain))
            .describeDefault("`*.localhost` or `none`")
            .scope(SettingScope.SHARED)
            .help("The wildcard domain under which each session gets [its own host"
                    + " name](security.md#session-origins).");
    static final Setting<String> SESSIONS_CONTENT_HOST = SESSIONS.declare(
                    "content-host", parsedBy(HostClaims::parseHost))
            .scope(SettingScope.SHARED)
            .help("A second host name that serves [only each user's own editors](security.md#content-host), for a"
                    + " server without a wildcard domain.");
    static final Setting<Map<String, String>> SESSIONS_ACCOUNTS = SESSIONS.declare("accounts", mapOf(text()))
            .scope(SettingScope.LOCAL)
            .help("A mapping from Carrel users to the [Linux accounts](security.md#use-system-accounts) under"
                    + " which their sessions run, such as `{ada: alovelace, \"*\": \"*\"}`. The entry `\"*\": \"*\"`"
                    + " maps every other user to the account with the same name, and `\"*\": \"jupyter-*\"` adds a"
                    + " prefix to the name.");
    static final Setting<String> SESSIONS_PAM_SERVICE = SESSIONS.declare(
                    "pam-service", parsedBy(PamSettings.SERVICE_FORMAT))
            .scope(SettingScope.LOCAL)
            .help("The name of a file in `/etc/pam.d`. Carrel uses this file to [open a PAM"
                    + " session](security.md#open-a-pam-session) for users who have a Linux account.");
    static final Setting<Boolean> SESSIONS_PRIVATE_PORTS = SESSIONS.declare("private-ports", flag())
            .byDefault(false)
            .changedIn(Defaults.V0_11, true)
            .scope(SettingScope.LOCAL)
            .help("Whether sessions are kept from connecting to [the ports of other users'"
                    + " sessions](security.md#private-ports).");
    static final Setting<Boolean> SESSIONS_PREVIEWS = SESSIONS.declare("previews", flag())
            .byDefault(false)
            .changedIn(Defaults.V0_18, true)
            .scope(SettingScope.LOCAL)
            .help("Whether users can [preview the web apps](previews.md) that they start in an editor.");
    static final Setting<Boolean> SESSIONS_DISK_GUARD = SESSIONS.declare("disk-guard", flag())
            .byDefault(false)
            .changedIn(Defaults.V0_18, true)
            .scope(SettingScope.LOCAL)
            .help("Whether Carrel stops sessions that use up [the reserve of a disk](disk.md#the-reserve).");
    static final Setting<Boolean> SESSIONS_PRIVATE_TMP = SESSIONS.declare("private-tmp", flag())
            .byDefault(false)
            .changedIn(Defaults.V0_18, true)
            .scope(SettingScope.LOCAL)
            .help("Whether each session has [its own `/tmp`](install.md#temporary-files).");
    static final Setting<ProxySharing> SESSIONS_HTTP_PROXY = SESSIONS.declare(
                    "http-proxy", constantOf(ProxySharing.class))
            .byDefault(ProxySharing.NONE)
            .changedIn(Defaults.V0_18, ProxySharing.ANONYMOUS)
            .scope(SettingScope.LOCAL)
            .help("Whether sessions get [the machine's HTTP proxy](packages.md#use-an-http-proxy): `none`,"
                    + " `anonymous` (only a URL without a password) or `all`.");
    static final Setting<Boolean> SESSIONS_EDITOR_SETTINGS = SESSIONS.declare("editor-settings", flag())
            .byDefault(false)
            .changedIn(Defaults.V0_18, true)
            .scope(SettingScope.LOCAL)
            .help(
                    "Whether editors use [their own settings files and the machine's variables](apps.md#settings-of-editors).");
    static final Setting<UidRange> SESSIONS_EXTRA_UIDS = SESSIONS.declare(
                    "extra-uids", parsedBy(SettingsReader::uidRange))
            .scope(SettingScope.LOCAL)
            .help("A [second range of UIDs](security.md#add-more-uids) for users, such as `700000000-700099999`.");
    static final Setting<Duration> SESSIONS_LOGS = SESSIONS.declare(
                    "logs", duration(Duration.ofMinutes(10), Duration.ofDays(3660)))
            .byDefault(SessionLogSettings.DEFAULT.keep())
            .scope(SettingScope.SHARED)
            .help("How long Carrel keeps a session's log after the session has ended, from {range}. Only the"
                    + " last 10,000 lines are kept. The logs are stored in `session-logs` in the state directory,"
                    + " and use at most 1 GiB in total.");
    static final Setting<Boolean> SESSIONS_SYSLOG = SESSIONS.declare("syslog", flag())
            .byDefault(false)
            .scope(SettingScope.SHARED)
            .help("If `true`, Carrel also sends session logs to the system log. Read these entries with"
                    + " `journalctl -t carrel-session`.");
    static final Setting<Void> SIGN_IN = TOP_LEVEL.declare("sign-in", section()).help("How users sign in.");
    static final Setting<String> SIGN_IN_FILE = SIGN_IN.declare("file", text())
            .byDefault("users")
            .describeDefault("{default}, next to the settings file")
            .scope(SettingScope.LOCAL)
            .help("The path of the [users file](security.md#users-file).");
    public static final Setting<Void> TLS =
            TOP_LEVEL.declare("tls", section()).scope(SettingScope.GATEWAYS).help("The certificate for HTTPS.");
    static final Setting<String> TLS_CERTIFICATE = TLS.declare("certificate", text())
            .help("The file that contains the [TLS](security.md#tls) certificate chain. For [automatic"
                    + " HTTPS](https.md), set `tls.acme` instead.");
    static final Setting<String> TLS_KEY = TLS.declare("key", text())
            .help("The file that contains the private key, without a password. It can be the certificate's file.");

    private CoreKeys() {}
}
