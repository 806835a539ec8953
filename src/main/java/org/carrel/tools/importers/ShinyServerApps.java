package org.carrel.tools.importers;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.base.yaml.YamlWriter;
import org.carrel.cli.conversion.ImportResult;
import org.carrel.cli.conversion.ImportResult.Notes;
import org.carrel.config.SettingsReader;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Embedding;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.Visitors;
import org.carrel.domain.user.UserId;
import org.carrel.tools.importers.ShinyServerParser.Directive;

/// Converts the apps of a `shiny-server.conf` file to Carrel settings.
///
/// If several `location` blocks match a URL, Shiny Server uses the first. It tries the blocks in file order, and tries
/// a nested block before its parent. Source: rstudio/shiny-server, `lib/router/config-router.js`.
final class ShinyServerApps {
    private static final int DEFAULT_SEATS = 100;
    private static final int DEFAULT_START_SECONDS = 60;
    private static final int MAX_START_SECONDS = 3600;
    private static final int MAX_SESSIONS = 100_000;
    /// The idle timeout for anonymous visitors. Shiny Server keeps a session for as long as its page is open.
    /// Carrel needs a timeout, because a browser without JavaScript never reports that the page was closed.
    private static final String VISITOR_IDLE_TIMEOUT = "1d";

    /// Identifies an imported app, so that duplicates are skipped.
    private record ImportedApp(String address, Path path, boolean open) {}

    private final String fileName;
    private final Notes notes;
    private final YamlWriter yaml = new YamlWriter().open("apps");
    private final Set<AppId> written = new HashSet<>();
    private final Set<ImportedApp> imported = new HashSet<>();
    private final Set<String> served = new HashSet<>();
    private Optional<Path> missingDirectory = Optional.empty();

    ShinyServerApps(String fileName, Notes notes) {
        this.fileName = fileName;
        this.notes = notes;
    }

    int count() {
        return written.size();
    }

    /// Returns the first `site_dir` that does not exist on this machine, if any.
    Optional<Path> missingDirectory() {
        return missingDirectory;
    }

    String toYaml() {
        return written.isEmpty() ? "" : yaml.toString();
    }

    void add(ShinyServerScope server) {
        served.clear();
        note(server.self(), ShinyServerAdvice.NO_LIST);
        locations(server);
    }

    private void locations(ShinyServerScope scope) {
        for (Directive inner : scope.self().inner()) if (inner.is("location")) locations(scope.child(inner));
        if (scope.isEmptyLocation())
            note(scope.self(), "this `location` block has no apps, because it has neither `site_dir` nor `app_dir`");
        scope.findOwn("app_dir")
                .ifPresent(directive -> path(directive).ifPresent(path -> app(scope, directive, path, scope.path())));
        scope.findOwn("site_dir")
                .ifPresent(directive -> path(directive).ifPresent(root -> site(scope, directive, root)));
    }

    private Optional<Path> path(Directive directive) {
        Path path = Path.of(directive.first()).normalize();
        if (path.isAbsolute()) return Optional.of(path);
        note(directive, directive.name() + " was not imported: its path must be absolute");
        return Optional.empty();
    }

    private void site(ShinyServerScope scope, Directive directive, Path root) {
        if (!Files.isDirectory(root)) {
            if (missingDirectory.isEmpty()) missingDirectory = Optional.of(root);
            note(
                    directive,
                    root + " does not exist on this machine, so its apps were not imported. Run this command again"
                            + " on the machine where Shiny Server runs"
                            + (missingDirectory.get().equals(root)
                                    ? ". Until then, signed-in users can start any app that you put"
                                            + " in this directory (see the apps-directory setting)"
                                    : ""));
            return;
        }
        ShinyServerSite site = ShinyServerSite.of(root);
        for (Path left : site.skipped())
            note(
                    directive,
                    left + " was not scanned, because it is not readable or is nested"
                            + " too deeply; add its apps to the `apps` section");
        note(
                directive,
                (site.apps().isEmpty() ? root + " contains no apps yet; apps" : "apps")
                        + " that you add to this `site_dir` later are not detected automatically. List them in the"
                        + " `apps` section. To serve static files such as index.html, use a reverse proxy");
        for (Path app : site.apps()) {
            String below = root.relativize(app).toString();
            String address =
                    scope.path().isEmpty() || below.isEmpty() ? scope.path() + below : scope.path() + "/" + below;
            app(scope.scopeFor(address), directive, app, address);
        }
    }

    private void app(ShinyServerScope scope, Directive directive, Path path, String address) {
        boolean open = !requiresSignIn(scope);
        if (!served.add(address) || !imported.add(new ImportedApp(address, path, open))) return;
        Path last = path.getFileName();
        Optional<AppId> id = AppId.nearest(address.isEmpty() && last != null ? last.toString() : address)
                .map(wanted -> wanted.uniqueAmong(written));
        boolean isFull = written.size() == SettingsReader.MAX_APPS;
        if (isFull || id.isEmpty()) {
            String problem = isFull
                    ? "Carrel supports at most " + SettingsReader.MAX_APPS + " apps"
                    : "an app name must contain letters or digits; add the app to the `apps` section under a valid name";
            note(directive, path + " was not imported: " + problem);
            return;
        }
        written.add(id.get());
        yaml.open(id.get().value());
        yaml.value(
                "kind",
                switch (ShinyServerSite.programIn(path)) {
                    case SHINY, NONE -> "shiny";
                    case PYTHON, QUARTO -> "web";
                });
        yaml.value("path", path.toString());
        if (!open) writeAudience(scope);
        writeCapacity(scope, open);
        if (open) writeEmbedding(scope, directive);
        writeTimeouts(scope, open);
        yaml.value("memory", Quantities.format(ImportResult.DEFAULT_RESERVED_MEMORY));
        yaml.value("memory-limit", "unlimited");
        yaml.close();
    }

    /// Writes the maximum number of users per R process. If `shiny-server.conf` limits the app's total number of
    /// users, also writes that limit.
    private void writeCapacity(ShinyServerScope scope, boolean open) {
        Optional<Directive> directive = scope.find("simple_scheduler", "utilization_scheduler");
        int each = number(directive, 0, DEFAULT_SEATS);
        int processes =
                directive.filter(it -> it.is("utilization_scheduler")).isPresent() ? number(directive, 2, 0) : 1;
        long maxUsers = directive.isEmpty() ? 0 : (long) each * processes;
        if (open)
            yaml.value("visitors", maxUsers == 0 ? "true" : Long.toString(Math.min(maxUsers, Visitors.MAX_VISITORS)));
        else if (maxUsers > 0) yaml.value("sessions", Long.toString(Math.min(maxUsers, MAX_SESSIONS)));
        yaml.value("seats", Integer.toString(each == 0 ? Launching.MAX_SEATS : Math.min(each, Launching.MAX_SEATS)));
    }

    private void writeEmbedding(ShinyServerScope scope, Directive directive) {
        Optional<Directive> frames = scope.find("frame_options");
        String word = frames.map(Directive::first).orElse("allow").toLowerCase(Locale.ROOT);
        if (Set.of("deny", "sameorigin").contains(word)) return;
        Optional<String> site = frames.filter(it -> it.arguments().size() > 1)
                .map(it -> it.arguments().get(1).replaceAll("/+$", ""))
                .filter(Embedding::isSite);
        site.ifPresentOrElse(
                it -> yaml.list("embed", List.of(it)), () -> note(frames.orElse(directive), ShinyServerAdvice.FRAMES));
    }

    private void writeTimeouts(ShinyServerScope scope, boolean open) {
        int unused = number(scope.find("app_session_timeout"), 0, 0);
        if (unused > 0) yaml.value("idle", Quantities.format(Duration.ofSeconds(unused)));
        else if (open) yaml.value("idle", VISITOR_IDLE_TIMEOUT);
        Optional<Directive> start = scope.find("app_init_timeout");
        int wait = number(start, 0, 0);
        if (wait > MAX_START_SECONDS)
            note(start.get(), "`app_init_timeout` was reduced to 1h, the maximum start timeout");
        if (wait > 0 && wait != DEFAULT_START_SECONDS)
            yaml.value("start-timeout", Quantities.format(Duration.ofSeconds(Math.min(wait, MAX_START_SECONDS))));
        if (scope.find("reconnect").filter(it -> !ShinyServerAdvice.isOn(it)).isPresent())
            yaml.value("resume-window", "never");
    }

    /// Returns whether users must sign in, which is the effect of `required_user` or `required_group`. An `auth_…`
    /// directive alone only selects the sign-in method.
    private static boolean requiresSignIn(ShinyServerScope scope) {
        if (scope.findOwn("auth_none").isPresent()) return false;
        return scope.findOwn("required_user", "required_group").isPresent()
                || scope.parent().filter(ShinyServerApps::requiresSignIn).isPresent();
    }

    private void writeAudience(ShinyServerScope scope) {
        Optional<Directive> users = scope.find("required_user");
        Optional<Directive> groups = scope.find("required_group");
        if (Stream.of(users, groups)
                .flatMap(Optional::stream)
                .anyMatch(it -> it.arguments().contains("*"))) return;
        List<String> names = convertNames(users, name -> Optional.of(name).filter(UserId::isWellFormed));
        List<String> teams = convertNames(groups, ShinyProxyApps::group);
        if (!names.isEmpty()) yaml.list("users", names);
        if (!teams.isEmpty()) yaml.list("groups", teams);
        if (users.isPresent() && groups.isPresent())
            note(groups.get(), "a user who matches either required_user or required_group can start these apps");
        if (!names.isEmpty() || !teams.isEmpty()) return;
        yaml.list("groups", List.of(Audience.ADMINISTRATORS));
        note(
                users.or(() -> groups).get(),
                "none of the users or groups could be imported, so only administrators can start these apps");
    }

    private List<String> convertNames(Optional<Directive> directive, Function<String, Optional<String>> convert) {
        List<String> all = new ArrayList<>();
        for (String word : directive.map(Directive::arguments).orElse(List.of()))
            convert.apply(word.toLowerCase(Locale.ROOT))
                    .ifPresentOrElse(
                            all::add,
                            () -> note(
                                    directive.get(),
                                    SettingsTree.forDisplay(word)
                                            + " was not imported: names must have 1 to 64 characters"
                                            + " (letters, digits and _ . @ -) and start with a letter or `_`"));
        return all;
    }

    /// @param defaultValue the value to return if the argument is missing or is not a number
    private static int number(Optional<Directive> directive, int index, int defaultValue) {
        return directive
                .filter(it -> it.arguments().size() > index)
                .map(it -> it.arguments().get(index))
                .filter(text -> text.matches("\\d{1,9}"))
                .map(Integer::parseInt)
                .orElse(defaultValue);
    }

    private void note(Directive directive, String message) {
        notes.add(new SourcePosition(fileName, directive.line(), 1), message);
    }
}
