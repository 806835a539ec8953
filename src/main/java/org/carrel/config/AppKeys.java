package org.carrel.config;

import static org.carrel.base.yaml.ValueType.arguments;
import static org.carrel.base.yaml.ValueType.constantOf;
import static org.carrel.base.yaml.ValueType.duration;
import static org.carrel.base.yaml.ValueType.durationOrNever;
import static org.carrel.base.yaml.ValueType.flag;
import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.mapOf;
import static org.carrel.base.yaml.ValueType.namedSections;
import static org.carrel.base.yaml.ValueType.number;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.size;
import static org.carrel.base.yaml.ValueType.text;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.domain.app.App;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.Service;
import org.carrel.domain.app.StartMode;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.machine.AddressRange;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.user.UserId;

/// Declares the settings of an app. [SettingsSchema] adds the app's subsections.
public final class AppKeys {

    public static final Setting<Void> APPS = Setting.of("apps", namedSections())
            .scope(SettingScope.SHARED)
            .live()
            .help("The apps, each under a name that you choose.");
    static final Setting<String> KIND = APPS.declare("kind", text())
            .describeDefault("required")
            .help("The type of app: [`shiny`](apps.md#shiny), [`jupyter`](apps.md#jupyter),"
                    + " [`rstudio`](rstudio.md), [`vscode`](vscode.md), [`rserve`](rserve.md) or"
                    + " [`web`](apps.md#other-web-apps). You can omit `kind` for an app that Carrel detects in the"
                    + " apps directory, and for an app that has an `image`.");
    static final Setting<String> PATH =
            APPS.declare("path", text()).help("The directory that contains the app's files.");
    static final Setting<List<String>> COMMAND = APPS.declare("command", arguments())
            .describeDefault("depends on `kind`")
            .help("The program to start and its arguments, as a list such as `[./serve, \"{socket}\"]`. Carrel"
                    + " runs the command without a shell.");
    static final Setting<String> FRAMEWORK = APPS.declare("framework", parsedBy(FrameworkReader::framework))
            .describeDefault("detected")
            .help("The [framework](frameworks.md) of a `web` app that has no `command`, such as `voila`.");
    static final Setting<String> ENTRYPOINT = APPS.declare("entrypoint", parsedBy(FrameworkReader::entrypoint))
            .describeDefault("detected")
            .help("The main file of a `web` app that has no `command`. For a Python app, the value can also"
                    + " have the form `module:object`.");
    static final Setting<String> TITLE = APPS.declare("title", parsedBy(AppReader::title))
            .describeDefault("derived from the app's name")
            .help("The app's title in the portal, up to 80 characters.");
    static final Setting<String> DESCRIPTION = APPS.declare("description", parsedBy(AppReader::description))
            .help("A sentence that describes the app in the portal, up to 400 characters.");
    static final Setting<List<String>> MANAGERS = APPS.declare("managers", listOf(parsedBy(AppReader::group)))
            .help("The users and groups who manage the app, such as `[ben, lecturers]`. Managers can open a"
                    + " page that shows the app's current users, the errors that crashed Shiny pages, and the last"
                    + " log lines of failed sessions, except for jobs and sessions with [personal secrets](secrets.md)."
                    + " The page also has a shareable link to the app. Administrators can open this page for every"
                    + " app.");
    static final Setting<String> CATEGORY = APPS.declare("category", parsedBy(AppReader::category))
            .help("The heading under which the portal lists the app, up to 40 characters. The portal lists"
                    + " categories in the order in which they appear in the settings, and sorts the apps in each"
                    + " category by title.");
    static final Setting<List<UserId>> USERS = APPS.declare("users", listOf(parsedBy(AppReader::user)))
            .describeDefault("all signed-in users, unless `groups` is set")
            .help("The users who may start and use the app, in addition to the members of `groups`.");
    static final Setting<List<String>> GROUPS = APPS.declare("groups", listOf(parsedBy(AppReader::group)))
            .help("The groups whose members may start and use the app, such as `[stats]`.");
    static final Setting<Long> MEMORY = APPS.declare(
                    "memory", size(ResourceReader.MIN_MEMORY, ResourceReader.MAX_MEMORY))
            .describeDefault("[measured](apps.md#reserve-memory)")
            .help("The memory guaranteed to each session, at least `16M`.");
    static final Setting<Long> MEMORY_LIMIT = APPS.declare("memory-limit", parsedBy(ResourceReader::parseMemoryLimit))
            .describeDefault("the value of `memory`, or `1G`")
            .help("The maximum memory of a session, or `unlimited`. At this limit, the kernel [kills one of the"
                    + " session's processes](install.md#when-memory-runs-out).");
    static final Setting<Integer> CPU = APPS.declare("cpu", parsedBy(Quantities::cpuMillis))
            .describeDefault("measured, at most `0.05`")
            .help("The number of CPU cores reserved for each session.");
    static final Setting<Integer> CPU_LIMIT = APPS.declare("cpu-limit", parsedBy(ResourceReader::parseCpuLimit))
            .byDefault(0, "unlimited")
            .help("The maximum number of CPU cores that a session can use. Without a limit, a session can use"
                    + " all idle cores.");
    static final Setting<Integer> GPUS = APPS.declare("gpus", number(0, NvidiaGpus.MAX_GPUS))
            .byDefault(0)
            .help("The number of [GPUs](choices.md#gpus) assigned to each session.");
    static final Setting<Duration> START_TIMEOUT = APPS.declare(
                    "start-timeout", duration(Duration.ofSeconds(1), Duration.ofHours(1)))
            .byDefault(App.DEFAULT_START_TIMEOUT)
            .help("How long Carrel waits for a new session to respond, from {range}. Time in the queue of"
                    + " Kubernetes or Slurm does not count.");
    static final Setting<Boolean> FILES = APPS.declare("files", flag())
            .describeDefault("`true` for `jupyter`, `rstudio` and `vscode`, otherwise `false`")
            .help("Whether the app saves users' files in their [home directories](homes.md)."
                    + " If `true`, each session runs on the node that stores the user's home directory.");
    static final Setting<String> ENGINE = APPS.declare("engine", text())
            .byDefault(EngineReader.LOCAL)
            .help("Where the sessions run: on Carrel's own nodes (`local`), or on the"
                    + " [engine](engines.md) `kubernetes` or `slurm`.");
    static final Setting<Map<String, String>> NEEDS = APPS.declare("needs", mapOf(text()))
            .help("The [labels](config.md#node) that a node must have to run the app, such as `{gpu: a100}`.");
    static final Setting<Map<String, String>> ENV = APPS.declare("env", mapOf(text()))
            .help("Environment variables for the app's sessions, such as `{LANG: de_DE.UTF-8}`. Do not put"
                    + " passwords in `env`, unless the app's users may know them.");
    static final Setting<Optional<Duration>> RESUME_WINDOW = APPS.declare(
                    "resume-window", durationOrNever(App.MIN_RESUME_WINDOW, App.MAX_RESUME_WINDOW))
            .byDefault(App.DEFAULT_RESUME_WINDOW)
            .help("How long Carrel waits for a disconnected page to reconnect, from {range}. If the value is"
                    + " `never`, a page's Shiny session ends as soon as the connection is lost.");
    static final Setting<String> SOURCE = APPS.declare("source", text())
            .help("The URL or absolute path of a Git repository or of an archive, such as"
                    + " `https://…/geyser-1.2.tar.gz`.");
    static final Setting<String> REVISION = APPS.declare("revision", text())
            .describeDefault("required unless `branch` is set")
            .help("The full commit ID (`git rev-parse HEAD`), or the SHA-256 checksum of the archive"
                    + " (`sha256sum`).");
    static final Setting<String> BRANCH = APPS.declare("branch", text())
            .help("The Git branch to deploy instead of a fixed `revision`. See [Follow a"
                    + " branch](apps.md#follow-a-branch).");
    static final Setting<Duration> FOLLOW = APPS.declare("follow", duration(Duration.ofSeconds(5), Duration.ofDays(7)))
            .help("How often Carrel checks the branch for a new commit, from {range}.");
    static final Setting<String> FOLDER = APPS.declare("folder", parsedBy(SourceReader::folder))
            .describeDefault("all files")
            .help("The folder of the repository or archive that contains the app. Carrel discards all files"
                    + " outside this folder.");
    static final Setting<List<String>> PREPARE = APPS.declare("prepare", arguments())
            .help("A command that Carrel runs once on each node, in the directory of the downloaded files."
                    + " Carrel runs the command without a shell.");
    static final Setting<Boolean> WHOLE_QUERY = APPS.declare("whole-query", flag())
            .byDefault(false)
            .help("If `true`, Carrel passes the parameter `to` to the app instead of treating it as a path. Use"
                    + " this setting for links such as `?from=2020-01-01&to=2020-01-31`. A published app can set"
                    + " this key in its `carrel.yaml`.");
    static final Setting<Boolean> WORKING_COPY = APPS.declare("working-copy", flag())
            .byDefault(true)
            .help("Whether each session runs in a private copy of the app's directory. Set it to `false` if"
                    + " running sessions must see changes to the app's files. The default is `false` if a Shiny app"
                    + " watches its files and is not a [published app](publishing.md). To detect such an app, Carrel"
                    + " looks for `reactiveFileReader()` or `mtime` in `app.R`, `global.R`, `server.R` and `ui.R`.");
    static final Setting<Boolean> STORAGE = APPS.declare("storage", flag())
            .describeDefault("`true` for a Shiny app with server bookmarks, otherwise `false`")
            .help("Whether the app has a persistent directory that all its sessions share.");
    public static final Setting<String> IMAGE =
            APPS.declare("image", text()).help("The name of the Docker image, optionally with a tag or digest.");
    static final Setting<List<String>> EMBED = APPS.declare("embed", listOf(parsedBy(AppReader::site)))
            .help("A list of up to 50 sites that may embed the app.");
    public static final Setting<String> POOL = APPS.declare("pool", text())
            .help("The pool that provides a machine to each user of the app. The only other settings of such an"
                    + " app are `title`, `description`, `category`, `users` and `groups`.");
    static final Setting<StartMode> START = APPS.declare("start", constantOf(StartMode.class))
            .byDefault(StartMode.ORDINARY)
            .help("How Carrel starts the app's sessions. `ordinary` starts a new R process for each session."
                    + " `fork` forks sessions from a parent process. `auto` acts like `ordinary` if Carrel was"
                    + " started as root, and like `fork` otherwise.");
    public static final Setting<Integer> SEATS = APPS.declare("seats", number(1, Launching.MAX_SEATS))
            .byDefault(1)
            .help("The number of users who share one process, up to 1000. When every process has this many"
                    + " users, Carrel starts another process.");
    static final Setting<Integer> PER_USER = APPS.declare("per-user", parsedBy(QuotaReader::sessions))
            .help("The maximum number of concurrent sessions of the app for each user.");
    static final Setting<Integer> SESSIONS = APPS.declare("sessions", parsedBy(QuotaReader::sessions))
            .help("The maximum number of concurrent sessions of the app, across all users.");
    static final Setting<Duration> WEEKLY = APPS.declare("weekly", parsedBy(QuotaReader::weekly))
            .help("The maximum session time per week for each user of the app.");
    static final Setting<Optional<Duration>> IDLE = APPS.declare("idle", durationOrNever())
            .byDefault(IdlePolicy.DEFAULT.after())
            .describeDefault("{default}, or less for an app with `visitors` or `port`")
            .help("The idle timeout: Carrel stops a session that has been idle for this long.");
    static final Setting<Optional<Duration>> MAX_LIFE = APPS.declare("max-life", durationOrNever())
            .byDefault(Optional.empty())
            .describeDefault("{default}, except for an app with `port`")
            .help("The maximum lifetime: Carrel stops a session after this time, even if the session is in use.");
    static final Setting<Duration> IDLE_WARNING = APPS.declare(
                    "idle-warning", duration(Duration.ZERO, Duration.ofDays(1)))
            .byDefault(IdlePolicy.DEFAULT.warning())
            .describeDefault("{default}, but at most half of `idle`")
            .help("How long in advance Carrel warns the user that a session will be stopped. The value must be"
                    + " shorter than `idle`.");
    static final Setting<Optional<Duration>> TERMINAL_IDLE = APPS.declare("terminal-idle", durationOrNever())
            .byDefault(IdlePolicy.DEFAULT_TERMINAL_IDLE)
            .help("How long after the user's last input a terminal command or background job that uses little CPU"
                    + " keeps the session running, or `never` for no limit. It never shortens `idle`.");
    static final Setting<Optional<Duration>> SLEEP = APPS.declare("sleep", durationOrNever())
            .byDefault(IdlePolicy.DEFAULT_SLEEP_AFTER)
            .help("The idle time after which a session [sleeps](sleep.md), or `never`.");
    static final Setting<Integer> PER_NODE = APPS.declare("per-node", number(0, Service.MAX_PER_NODE))
            .byDefault(0)
            .help("The number of replicas that each node starts automatically, up to 64. This setting also"
                    + " works for other [services](services.md).");
    static final Setting<Integer> PORT =
            APPS.declare("port", number(1, 65_535)).help("The TCP port on which every gateway accepts Rserve clients.");
    static final Setting<List<AddressRange>> ALLOW = APPS.declare("allow", listOf(parsedBy(Settings::network)))
            .help("The IP addresses and ranges that can connect without a token, such as `[10.0.0.0/8]`."
                    + " Programs on the gateway's own machine can always connect.");
    static final Setting<Integer> CONNECTIONS = APPS.declare("connections", number(1, FrontRules.MAX_CONNECTIONS))
            .byDefault(FrontRules.DEFAULT_CONNECTIONS)
            .help("The maximum number of concurrent connections to one Rserve replica.");
    static final Setting<Integer> PER_CLIENT = APPS.declare("per-client", number(1, FrontRules.MAX_CONNECTIONS))
            .byDefault(FrontRules.DEFAULT_PER_CLIENT)
            .help("The maximum number of connections from one IP address to one gateway, including queued"
                    + " connections.");
    static final Setting<Integer> WAITING = APPS.declare("waiting", number(0, FrontRules.MAX_CONNECTIONS))
            .byDefault(FrontRules.DEFAULT_WAITING)
            .help("The maximum number of clients that can wait in the queue at one gateway. `0` turns off the"
                    + " queue.");
    static final Setting<Duration> WAIT = APPS.declare("wait", duration(Duration.ofSeconds(1), Duration.ofHours(1)))
            .byDefault(FrontRules.DEFAULT_QUEUE_TIMEOUT)
            .help("The maximum time that a client waits in the queue, from {range}.");
    static final Setting<Optional<Duration>> IDLE_WHEN_FULL = APPS.declare("idle-when-full", durationOrNever())
            .byDefault(Optional.empty())
            .help("An idle timeout, such as `30s`, that applies only while clients are waiting in the queue."
                    + " Carrel closes connections that have been idle for longer, to make room for the waiting"
                    + " clients. Use this setting if clients forget to close their connections.");
    static final Setting<Duration> STALL = APPS.declare("stall", duration(Duration.ofSeconds(1), Duration.ofHours(1)))
            .byDefault(FrontRules.DEFAULT_STALL)
            .help("How long a client can stop reading a response before Carrel disconnects the client. The"
                    + " range is {range}.");
    static final Setting<Optional<Duration>> GRACE = APPS.declare(
                    "grace", durationOrNever(FrontRules.MIN_GRACE, FrontRules.MAX_GRACE))
            .byDefault(FrontRules.DEFAULT_GRACE)
            .help("How long R can keep computing after its client disconnects, from {range}. Use `never` to let"
                    + " the computation finish.");
    static final Setting<Integer> TLS_PORT = APPS.declare("tls-port", number(1, 65_535))
            .help("The TLS port for clients that authenticate [with a token or a"
                    + " certificate](rserve.md#connect-with-tls).");
    static final Setting<String> CLIENT_CA = APPS.declare("client-ca", text())
            .help("A file with the CA certificates that Carrel uses to verify client certificates.");
    static final Setting<Endpoint> RSERVER = APPS.declare("rserver", parsedBy(AttachmentReader::server))
            .help("The Unix socket of the node's RStudio Server, or a loopback address and port such as"
                    + " `127.0.0.1:8787`.");
    static final Setting<String> SECURE_COOKIE_KEY = APPS.declare(
                    "secure-cookie-key", parsedBy(AttachmentReader::keyFile))
            .describeDefault("required with `rserver`")
            .help("The absolute path of RStudio Server's cookie key file.");
    static final Setting<Map<String, String>> ACCOUNTS = APPS.declare("accounts", mapOf(text()))
            .describeDefault("required with `rserver`")
            .help("A mapping from Carrel user names to system accounts.");
    public static final Setting<Boolean> SERVICE =
            APPS.declare("service", flag()).byDefault(false).help("Set this key to `true` to make the app a service.");
    static final Setting<List<String>> HOST =
            APPS.declare("host", listOf(text())).help("Up to 10 host names at which the service is available.");
    static final Setting<Boolean> ANONYMOUS = APPS.declare("anonymous", flag())
            .byDefault(false)
            .help("If `true`, anyone can use the service without signing in. If `false`, users must sign in,"
                    + " and the app's `users` and `groups` settings restrict access.");
    static final Setting<Boolean> TRUSTED = APPS.declare("trusted", flag())
            .byDefault(false)
            .help("If `true`, browsers do not [sandbox](services.md#use-a-service-without-a-host-name) the"
                    + " service's pages. This setting applies only to services without a `host`.");
    static final Setting<List<String>> INSTALL = APPS.declare("install", arguments())
            .help("A command that each node runs once, before it first starts the service. Write the command as"
                    + " a list of arguments, because Carrel does not run it through a shell.");
    static final Setting<Boolean> SHARE = APPS.declare("share", flag())
            .byDefault(true)
            .help("If `false`, users cannot share their sessions of the app.");
    static final Setting<Boolean> JOBS = APPS.declare("jobs", flag())
            .byDefault(true)
            .help("If `false`, users cannot run jobs with this editor. Other kinds of app never run jobs.");
    static final Setting<Boolean> ADMINS_ENTER = APPS.declare("admins-enter", flag())
            .byDefault(false)
            .help("If `true`, administrators can join sessions of the app without the owner's approval.");
    public static final Setting<Integer> VISITORS = APPS.declare("visitors", parsedBy(AppReader::visitorLimit))
            .byDefault(0, false)
            .help("The maximum number of concurrent visitors of the app, across all nodes. If the value is"
                    + " `true`, the app has no limit of its own, and only the [global visitor"
                    + " limits](visitors.md#visitor-limits) apply. If the value is `false`, users must sign in.");

    private AppKeys() {}
}
