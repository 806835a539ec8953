package org.carrel.tools.importers;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.config.AppReader;
import org.carrel.config.ContainerReader;
import org.carrel.config.SettingsReader;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Container;
import org.carrel.domain.user.UserId;
import org.carrel.tools.importers.ImportResult.Notes;

/// The apps of ShinyProxy's settings, `proxy.specs`, said in ours.
final class ShinyProxyApps {
    static final String ADMIN = Audience.ADMINISTRATORS;

    private static final String NO_ADMINS = "admin-group";
    static final String GROUP = "one of this user's groups was not imported: group names must"
            + " have 1 to 64 characters (letters, digits and _ . @ -)";
    static final String HEARTBEAT =
            "heartbeat-timeout was not imported. In Carrel, a session keeps running after the user closes all of"
                    + " the app's browser tabs. The session stops after 2 hours without user activity or"
                    + " computation. To change this timeout, set `idle` for the app. Example: idle: 30m";
    static final String VISITORS_HEARTBEAT = "heartbeat-timeout was not imported. In Carrel, an anonymous visitor's"
            + " session stops"
            + " one minute after the visitor closes all of the app's browser tabs. The"
            + " session also stops after 15 minutes of inactivity. To change the"
            + " inactivity timeout, set `idle` for the app. Example: idle: 1h";

    private static final String EXPRESSION_OF_USER =
            "#\\{\\s*proxy\\.(userId|getRuntimeValue\\(['\"]SHINYPROXY_USERNAME['\"]\\))\\s*}";
    private static final Pattern SECRET_VALUE = Pattern.compile("(?i).*://[^/\\s]*:[^/\\s]*@.*|.*password=.*");
    /// a comment that was a setting once says nothing to who reads the new file
    private static final Pattern OLD_SETTING = Pattern.compile("#+\\s*(- )?\\s*[\\w.-]+:(\\s.*)?");
    private static final long LEAST_MEMORY = 16L << 20;

    private static final String REGISTRY = "was not imported. To use a private registry, run `docker login`, then set"
            + " node.docker.login to the file that `docker login` writes";
    private static final String PERSONAL =
            "was not imported: the app has a per-user volume, so each user needs a separate container";
    private static final String NOT_NEEDED = "";

    private static final Map<String, String> ADVICE = Map.ofEntries(
            Map.entry(
                    "logo-url",
                    "was not imported. To show the logo, put the image in the `logos` directory next to the new"
                            + " settings file. Name the image after the app. Example: 01_hello.png"),
            Map.entry("logo-width", NOT_NEEDED),
            Map.entry("logo-height", NOT_NEEDED),
            Map.entry("logo-style", NOT_NEEDED),
            Map.entry("logo-classes", NOT_NEEDED),
            Map.entry("favicon-path", NOT_NEEDED),
            Map.entry(
                    "websocket-reconnection-mode",
                    "is not supported for container apps. To let browsers reconnect automatically,"
                            + " define the app with `kind: shiny` and a `path` instead of an image"),
            Map.entry("template-properties", "is not supported"),
            Map.entry(
                    "kubernetes-pod-patches",
                    "is not supported. Instead, pass variables to the container with the `env` setting,"
                            + " and files with `container.volumes`. Do not put secrets in `env`"),
            Map.entry(
                    "container-env-file",
                    "was not imported. Copy the file's variables to the app's `env` setting, except for secrets"),
            Map.entry(
                    "container-privileged", "is not supported: containers never run as root or with extra privileges"),
            Map.entry("docker-registry-domain", REGISTRY),
            Map.entry("docker-registry-username", REGISTRY),
            Map.entry("docker-registry-password", REGISTRY),
            Map.entry(
                    "http-headers",
                    "was not imported: Carrel cannot add custom headers. Apps still receive the"
                            + " headers X-SP-UserId and X-SP-UserGroups"),
            Map.entry("add-default-http-headers", NOT_NEEDED),
            Map.entry("stop-on-logout", "is not supported: sessions keep running after the user signs out"),
            Map.entry("seats-per-container", PERSONAL),
            Map.entry("minimum-seats-available", PERSONAL),
            Map.entry("allow-container-re-use", "is not supported: Carrel never reuses a session for another user"),
            Map.entry(
                    "scale-down-delay",
                    "is not supported. The closest setting is warm.ttl (default: 12h), which sets how long a"
                            + " pre-started session can stay unused before Carrel replaces it"),
            Map.entry("track-app-url", NOT_NEEDED),
            Map.entry("cache-headers-mode", NOT_NEEDED));

    /// sessions of one app that a user has, where nothing is said (shinyproxy, `ShinyProxySpecProvider`)
    static final String ONE = "1";

    /// What holds for apps that say nothing else.
    /// @param anybody nobody signs in
    /// @param stays   no session ends by itself
    record Usual(
            boolean anybody,
            boolean stays,
            Optional<String> maxLifeMinutes,
            String perUser,
            Optional<String> waitMillis,
            Optional<String> pull,
            Optional<String> network) {}

    private final Notes notes;
    private final List<String> lines;
    private final ShinyProxyLooks looks;
    private final Usual usual;
    private final Set<AppId> written = new HashSet<>();
    private final Set<String> groups = new HashSet<>();

    /// @param lines of the file
    ShinyProxyApps(Notes notes, List<String> lines, ShinyProxyLooks looks, Usual usual) {
        this.notes = notes;
        this.lines = lines;
        this.looks = looks;
        this.usual = usual;
    }

    int count() {
        return written.size();
    }

    /// Groups differ in more than their letters' size there.
    static Optional<String> group(String name) {
        String group = name.toLowerCase(Locale.ROOT);
        if (!group.matches("[a-z0-9_][a-z0-9_.@-]{0,63}")) return Optional.empty();
        // being in a group of this name made nobody an administrator there
        return Optional.of(group.equals(ADMIN) ? NO_ADMINS : group);
    }

    /// What a group that `group` named was called.
    static String nameThere(String group) {
        return group.equals(NO_ADMINS) ? ADMIN : group;
    }

    /// All that apps name, as they are called here.
    Set<String> groups() {
        return groups;
    }

    void write(YamlText yaml, List<SpringSection> specs) {
        yaml.open("apps");
        for (SpringSection spec : specs) write(yaml, spec);
        yaml.close();
    }

    private void write(YamlText yaml, SpringSection given) {
        ShinyProxyParameters parameters = new ShinyProxyParameters(given.section("parameters"), notes);
        SpringSection spec = parameters.usual(given);
        SourcePosition where = spec.where();
        String name = spec.text("id").orElse("");
        Optional<AppId> id = AppId.nearest(name).map(wanted -> wanted.unlike(written));
        if (id.isEmpty() || spec.has("external-url") || written.size() == SettingsReader.APPS_MOST) {
            notes.add(
                    where,
                    id.isEmpty()
                            ? "the app " + SettingsTree.shown(name) + " was not imported: it has no `id`"
                            : spec.has("external-url")
                                    ? "the app " + id.get() + " was not imported: it is only a link to another site"
                                    : "this app was not imported: Carrel supports at most " + SettingsReader.APPS_MOST
                                            + " apps");
            return;
        }
        if (!id.equals(AppId.nearest(name)))
            notes.add(
                    where,
                    "the app " + SettingsTree.shown(name) + " was renamed to " + id.get()
                            + ", because another app has the same name");
        written.add(id.get());
        comments(where).forEach(yaml::comment);
        yaml.open(id.get().value());
        image(yaml, spec, id.get());
        boolean personal = container(yaml, spec);
        List<String> command = spec.texts("container-cmd");
        if (!command.isEmpty()) yaml.list("command", command);
        spec.text("display-name")
                .map(title -> cut(title, 80))
                .filter(title -> !title.isEmpty())
                .ifPresent(title -> yaml.value("title", title));
        spec.text("description").ifPresent(words -> yaml.value("description", cut(words, 400)));
        spec.text("template-group").flatMap(looks::category).ifPresent(words -> yaml.value("category", words));
        boolean open = audience(yaml, spec);
        environment(yaml, spec);
        amounts(yaml, spec, open);
        if (!personal) seats(yaml, spec);
        life(yaml, spec, open);
        parameters.write(yaml, given);
        spec.dropUsual("scale-down-delay", "2");
        spec.rest(ADVICE, "is not supported");
        yaml.close();
    }

    /// One that can't be known is left to be completed, in a name that no registry has.
    private void image(YamlText yaml, SpringSection spec, AppId id) {
        SourcePosition where = spec.where("container-image");
        String image = spec.unfinishedText("container-image")
                .map(SettingsTree.Text::value)
                .orElse("");
        if (Container.isImage(image)) {
            yaml.value("image", image);
            return;
        }
        notes.add(
                where,
                "set the image of " + id + " in the new settings file: "
                        + (image.isEmpty()
                                ? "this file does not specify an image"
                                : "\"" + SettingsTree.shown(image)
                                        + "\" is not a valid image name. Check the name for typos and undefined variables"));
        if (!image.isEmpty()) yaml.comment("image: " + SettingsTree.shown(image));
        yaml.value("image", ContainerReader.TO_BE_COMPLETED + id);
    }

    /// What stands right above it, if it is for people.
    private List<String> comments(SourcePosition where) {
        List<String> comments = new ArrayList<>();
        for (int line = where.line() - 2; line >= 0 && line < lines.size(); line--) {
            String text = lines.get(line).strip();
            if (!text.startsWith("#")) break;
            comments.addFirst(text.replaceFirst("^#+\\s?", ""));
            if (OLD_SETTING.matcher(text).matches() || isSecret(text, text)) return List.of();
        }
        return comments;
    }

    /// @return whether each user has files of their own in it
    private boolean container(YamlText yaml, SpringSection spec) {
        Map<String, String> more = new LinkedHashMap<>();
        spec.text("port").filter(port -> port.matches("\\d{1,5}")).ifPresent(port -> more.put("port", port));
        usual.pull()
                .map(policy -> policy.toLowerCase(Locale.ROOT))
                .filter(policy -> policy.equals("always") || policy.equals("never"))
                .ifPresent(policy -> more.put("pull", policy));
        SourcePosition network = spec.where("container-network");
        String wanted = spec.text("container-network").or(usual::network).orElse("bridge");
        boolean isOne = Container.isNetwork(wanted);
        if (!isOne)
            notes.add(
                    network,
                    (wanted.equals("host") ? "the host network" : SettingsTree.shown(wanted))
                            + " cannot be used as an app's network; the app now uses the bridge network");
        more.put("network", isOne ? wanted : "bridge");
        List<String> volumes = volumes(spec);
        Map<String, String> labels = labels(spec);
        if (volumes.isEmpty() && labels.isEmpty()) yaml.map("container", more);
        else {
            yaml.open("container");
            more.forEach(yaml::value);
            if (!volumes.isEmpty()) yaml.list("volumes", volumes);
            if (!labels.isEmpty()) yaml.map("labels", labels);
            yaml.close();
        }
        SourcePosition target = spec.where("target-path");
        if (spec.take("target-path").isPresent())
            notes.add(
                    target,
                    "`target-path` was not imported. Carrel removes the session's URL prefix from each request and"
                            + " sends the prefix in the X-Forwarded-Prefix header. If the app ignores this header,"
                            + " as Jupyter does, set sessions.domain to give each session its own host name");
        return volumes.stream().anyMatch(volume -> volume.contains("{user}"));
    }

    private Map<String, String> labels(SpringSection spec) {
        Map<String, String> labels = new LinkedHashMap<>();
        spec.named("labels").forEach((key, value) -> {
            String name = key.replaceFirst("^\\[(.*)]$", "$1"); // so Spring wants names with a /
            String text = value.value();
            if (text.contains("#{") || text.contains("${"))
                notes.add(
                        value.where(),
                        "the label " + SettingsTree.shown(name) + " was not imported: it contains an expression");
            else if (!Container.isLabel(name, text) || labels.size() == Container.LABELS_MOST)
                notes.add(
                        value.where(),
                        "the label " + SettingsTree.shown(name) + " was not imported: an app can have at most "
                                + Container.LABELS_MOST
                                + " labels, and each label must be valid (for example, label names cannot contain spaces)");
            else labels.put(name, text);
        });
        return labels;
    }

    private List<String> volumes(SpringSection spec) {
        List<String> volumes = new ArrayList<>();
        for (SettingsTree.Text text : spec.unfinished("container-volumes")) {
            String volume = volume(text.value().replaceAll(EXPRESSION_OF_USER, "{user}"));
            if (isVolume(volume)) volumes.add(volume);
            else
                notes.add(
                        text.where(),
                        "this volume was not imported: its source must be a directory on"
                                + " the host. The only supported placeholder is `{user}`");
            if (isVolume(volume) && volume.contains("{user}"))
                notes.add(
                        text.where(),
                        "Carrel does not create per-user volume directories, so each directory must"
                                + " already exist and belong to its user. Alternatively, remove the volume and"
                                + " set `files: true` to give each user a persistent home directory");
        }
        return volumes;
    }

    /// Without what only SELinux or Docker's own ways of mounting ask for.
    private static String volume(String text) {
        String[] parts = text.split(":", -1);
        if (parts.length != 3) return text;
        boolean readOnly = List.of(parts[2].split(",")).contains("ro");
        return parts[0] + ":" + parts[1] + (readOnly ? ":ro" : "");
    }

    private static boolean isVolume(String text) {
        if (text.contains("#{") || text.contains("${")) return false;
        try {
            return !Container.Volume.of(text).source().isEmpty();
        } catch (IllegalArgumentException unfit) {
            return false;
        }
    }

    /// Whoever can't be named here is shut out, not let in.
    /// @return whether it is open to visitors
    private boolean audience(YamlText yaml, SpringSection spec) {
        // what also must hold, beside all others
        SourcePosition strict = spec.where("access-strict-expression");
        if (spec.take("access-strict-expression").isPresent()) {
            List.of("access-groups", "access-users", "access-expression").forEach(spec::take);
            yaml.list("groups", List.of(ADMIN));
            notes.add(
                    strict,
                    "access-strict-expression was not imported, so only administrators can"
                            + " start this app until you set `users` or `groups` for the app");
            return false;
        }
        Optional<SourcePosition> limited = Stream.of("access-groups", "access-users", "access-expression")
                .filter(spec::has)
                .map(spec::where)
                .findFirst();
        SourcePosition expression = spec.where("access-expression");
        if (spec.take("access-expression").isPresent())
            notes.add(
                    expression,
                    "access-expression was not imported. Set `users` or"
                            + " `groups` to control who can start the app");
        List<String> named = named(spec, "access-groups", "group", ShinyProxyApps::group);
        groups.addAll(named);
        List<String> users = named(
                spec,
                "access-users",
                "user",
                name -> Optional.of(name.toLowerCase(Locale.ROOT)).filter(UserId::isWellFormed));
        if (!users.isEmpty()) yaml.list("users", users);
        if (!named.isEmpty()) yaml.list("groups", named);
        if (limited.isEmpty()) {
            if (usual.anybody()) yaml.value("visitors", "true");
            return usual.anybody();
        }
        if (usual.anybody())
            notes.add(
                    limited.get(),
                    "Carrel enforces this access rule, so users must sign in. To open the app to everyone, set"
                            + " visitors: true. ShinyProxy could not apply the rule, because authentication was"
                            + " turned off. Versions up to 3.1 allowed everyone, and later versions allowed no one");
        if (users.isEmpty() && named.isEmpty()) {
            yaml.list("groups", List.of(ADMIN));
            notes.add(
                    limited.get(),
                    "none of this app's access rules could be imported, so only administrators can start the app");
        }
        return false;
    }

    private List<String> named(SpringSection spec, String key, String what, Function<String, Optional<String>> name) {
        List<String> named = new ArrayList<>();
        for (SettingsTree.Text text : spec.unfinished(key)) {
            Optional<String> fits = name.apply(text.value());
            if (fits.isPresent() && !named.contains(fits.get())) named.add(fits.get());
            if (fits.isEmpty())
                notes.add(
                        text.where(),
                        "the " + what + " \"" + SettingsTree.shown(text.value())
                                + "\" can no longer start this app, because the name is not valid in Carrel. Rename the "
                                + what + ", using 1 to 64 characters (letters, digits and _"
                                + " . @ -). The name must start with a letter");
        }
        return named;
    }

    private void environment(YamlText yaml, SpringSection spec) {
        Map<String, String> environment = new LinkedHashMap<>();
        spec.named("container-env").forEach((name, value) -> {
            String text = value.value();
            if (isSecret(name, text))
                notes.add(
                        value.where(),
                        SettingsTree.shown(name)
                                + " looks like a secret and was not imported. Other accounts on the machine can read"
                                + " environment variables. Change the app to read the secret from a file in a volume");
            else if (text.matches(EXPRESSION_OF_USER))
                notes.add(
                        value.where(),
                        SettingsTree.shown(name)
                                + " was not imported. Change the app to read the user name from SHINYPROXY_USERNAME");
            else if (text.contains("#{") || text.contains("${"))
                notes.add(
                        value.where(),
                        "this variable was not imported: it contains an expression or placeholder that could not"
                                + " be resolved; add the variable and its actual value to the app's `env` setting");
            else if (!AppReader.isVariable(name))
                notes.add(
                        value.where(),
                        SettingsTree.shown(name)
                                + " was not imported: variable names can only contain letters, digits and `_`");
            else environment.put(name, text);
        });
        if (environment.isEmpty()) return;
        yaml.open("env");
        environment.forEach(yaml::value);
        yaml.close();
    }

    static boolean isSecret(String name, String value) {
        return SpringAnswers.SECRET.matcher(name).matches()
                || SECRET_VALUE.matcher(value).matches();
    }

    /// A limit bounded one container and kept nothing free: as many start as before.
    private void amounts(YamlText yaml, SpringSection spec, boolean open) {
        SourcePosition limitAt =
                spec.where(spec.has("container-memory-limit") ? "container-memory-limit" : "container-memory");
        Optional<String> limit = first(spec, "container-memory-limit", "container-memory");
        SourcePosition requestAt = spec.where("container-memory-request");
        Optional<Long> request = spec.text("container-memory-request").flatMap(text -> memory(text, requestAt));
        Optional<Long> most = limit.flatMap(text -> memory(text, limitAt));
        yaml.value("memory", Quantities.words(counted(request, most)));
        yaml.value("memory-limit", most.map(Quantities::words).orElse("unlimited"));
        if (most.isEmpty())
            notes.add(
                    limitAt,
                    "this app had no memory limit in ShinyProxy and has none in Carrel, so one session can use"
                            + " all available memory. To prevent this, set a limit such as memory-limit:"
                            + " 4G. Carrel then stops only the session that exceeds the limit");
        spec.text("container-cpu-request").flatMap(ShinyProxyApps::cores).ifPresent(share -> yaml.value("cpu", share));
        spec.text("container-cpu-limit")
                .flatMap(ShinyProxyApps::cores)
                .ifPresent(ceiling -> yaml.value("cpu-limit", ceiling));
        String perUser = spec.text("max-instances").orElse(usual.perUser());
        // a visitor has one in any case
        if (!open) whole(Optional.of(perUser)).ifPresent(number -> yaml.value("per-user", number));
        whole(spec.text("max-total-instances")).ifPresent(number -> yaml.value("sessions", number));
    }

    private void seats(YamlText yaml, SpringSection spec) {
        Optional<String> shared = whole(spec.text("seats-per-container")).filter(number -> !number.equals("1"));
        shared.ifPresent(number -> yaml.value("seats", number));
        int seats = shared.map(Integer::parseInt).orElse(1);
        whole(spec.text("minimum-seats-available"))
                .map(free -> Math.ceilDiv(Integer.parseInt(free), seats))
                .ifPresent(free -> yaml.map("warm", Map.of("min-free", Integer.toString(free))));
    }

    private static Optional<String> first(SpringSection spec, String... keys) {
        Optional<String> first = Optional.empty();
        for (String key : keys) {
            Optional<String> text = spec.text(key);
            if (first.isEmpty()) first = text;
        }
        return first;
    }

    private Optional<Long> memory(String text, SourcePosition where) {
        Optional<Long> bytes = bytes(text);
        if (bytes.isEmpty()) notes.add(where, "invalid memory size: " + SettingsTree.shown(text));
        return bytes;
    }

    static Optional<Long> bytes(String text) {
        try {
            return Optional.of(Math.max(LEAST_MEMORY, Quantities.bytes(text)));
        } catch (IllegalArgumentException unknown) {
            return Optional.empty();
        }
    }

    /// What is kept free for a session.
    static long counted(Optional<Long> request, Optional<Long> limit) {
        long counted = request.orElse(ImportResult.COUNTED);
        return Math.min(counted, limit.orElse(counted));
    }

    /// `2`, `0.5`, `500m`
    static Optional<String> cores(String text) {
        if (text.matches("\\d{1,4}(\\.\\d{1,3})?")) return Optional.of(text);
        return text.matches("\\d{1,6}m")
                ? Optional.of(Double.toString(Integer.parseInt(text.substring(0, text.length() - 1)) / 1000.0))
                : Optional.empty();
    }

    /// -1 means any number
    private static Optional<String> whole(Optional<String> number) {
        return number.filter(text -> text.matches("[1-9]\\d{0,2}"));
    }

    private void life(YamlText yaml, SpringSection spec, boolean open) {
        SourcePosition where = spec.where("heartbeat-timeout");
        Optional<String> heartbeat = spec.text("heartbeat-timeout");
        if (heartbeat.equals(Optional.of("-1")) || heartbeat.isEmpty() && usual.stays()) yaml.value("idle", "never");
        else if (heartbeat.isPresent()) notes.add(where, open ? VISITORS_HEARTBEAT : HEARTBEAT);
        spec.text("max-lifetime")
                .or(usual::maxLifeMinutes)
                .filter(text -> text.matches("[1-9]\\d{0,5}"))
                .ifPresent(minutes ->
                        yaml.value("max-life", Quantities.words(Duration.ofMinutes(Integer.parseInt(minutes)))));
        usual.waitMillis()
                .filter(text -> text.matches("[1-9]\\d{0,8}"))
                .map(text -> Duration.ofMillis(Integer.parseInt(text)))
                .filter(wait -> wait.compareTo(App.DEFAULT_START_TIMEOUT) > 0)
                .map(wait -> wait.compareTo(Duration.ofHours(1)) > 0 ? Duration.ofHours(1) : wait)
                .ifPresent(wait -> yaml.value("start-timeout", Quantities.words(wait)));
    }

    /// One line of text: descriptions may hold HTML there.
    static String cut(String text, int most) {
        String plain = text.replaceAll("<[^>]*>", " ").replaceAll("\\s+", " ").strip();
        return plain.length() <= most ? plain : plain.substring(0, most - 1) + "…";
    }
}
