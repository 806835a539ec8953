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
import org.carrel.config.SettingsReader;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Embedding;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.Visitors;
import org.carrel.domain.user.UserId;
import org.carrel.tools.importers.ImportResult.Notes;
import org.carrel.tools.importers.ShinyServerText.Directive;

/// The apps of a `shiny-server.conf`. Locations are asked in their order, inner ones first, and the first that has an
/// address serves it (rstudio/shiny-server, `lib/router/config-router.js`).
final class ShinyServerApps {
    private static final int USUAL_SEATS = 100;
    private static final int USUAL_START = 60;
    private static final int START_MOST = 3600;
    private static final int SESSIONS_MOST = 100_000;
    /// Nobody was sent away there while a page was open; browsers that run no script never say that it is closed.
    private static final String UNUSED_PAGES = "1d";

    /// What an entry says that others might say too.
    private record Made(String address, Path path, boolean open) {}

    private final String named;
    private final Notes notes;
    private final YamlText yaml = new YamlText().open("apps");
    private final Set<AppId> written = new HashSet<>();
    private final Set<Made> made = new HashSet<>();
    private final Set<String> served = new HashSet<>();
    private Optional<Path> absent = Optional.empty();

    ShinyServerApps(String named, Notes notes) {
        this.named = named;
        this.notes = notes;
    }

    int count() {
        return written.size();
    }

    /// The first directory of apps that isn't on this machine.
    Optional<Path> absent() {
        return absent;
    }

    String written() {
        return written.isEmpty() ? "" : yaml.toString();
    }

    void add(ShinyServerScope server) {
        served.clear();
        note(server.self(), ShinyServerAdvice.NO_LIST);
        locations(server);
    }

    private void locations(ShinyServerScope scope) {
        for (Directive inner : scope.self().inner()) if (inner.is("location")) locations(scope.below(inner));
        if (scope.isVain())
            note(scope.self(), "this `location` block has no apps, because it has neither `site_dir` nor `app_dir`");
        scope.own("app_dir").ifPresent(said -> path(said).ifPresent(path -> app(scope, said, path, scope.path())));
        scope.own("site_dir").ifPresent(said -> path(said).ifPresent(root -> site(scope, said, root)));
    }

    private Optional<Path> path(Directive said) {
        Path path = Path.of(said.first()).normalize();
        if (path.isAbsolute()) return Optional.of(path);
        note(said, said.name() + " was not imported: its path must be absolute");
        return Optional.empty();
    }

    private void site(ShinyServerScope scope, Directive said, Path root) {
        if (!Files.isDirectory(root)) {
            if (absent.isEmpty()) absent = Optional.of(root);
            note(
                    said,
                    root + " does not exist on this machine, so its apps were not imported. Run this command again"
                            + " on the machine where Shiny Server runs"
                            + (absent.get().equals(root)
                                    ? ". Until then, signed-in users can start any app that you put"
                                            + " in this directory (see the apps-directory setting)"
                                    : ""));
            return;
        }
        ShinyServerSite site = ShinyServerSite.of(root);
        for (Path left : site.left())
            note(
                    said,
                    left + " was not scanned, because it is not readable or is nested"
                            + " too deeply; add its apps to the `apps` section");
        note(
                said,
                (site.apps().isEmpty() ? root + " contains no apps yet; apps" : "apps")
                        + " that you add to this `site_dir` later are not detected automatically. List them in the"
                        + " `apps` section. To serve static files such as index.html, use a reverse proxy");
        for (Path app : site.apps()) {
            String below = root.relativize(app).toString();
            String address =
                    scope.path().isEmpty() || below.isEmpty() ? scope.path() + below : scope.path() + "/" + below;
            app(scope.about(address), said, app, address);
        }
    }

    private void app(ShinyServerScope scope, Directive said, Path path, String address) {
        boolean open = !signsIn(scope);
        if (!served.add(address) || !made.add(new Made(address, path, open))) return;
        Path last = path.getFileName();
        Optional<AppId> id = AppId.nearest(address.isEmpty() && last != null ? last.toString() : address)
                .map(wanted -> wanted.unlike(written));
        Optional<String> obstacle = obstacle(id);
        if (id.isEmpty() || obstacle.isPresent()) {
            note(said, path + " was not imported: " + obstacle.orElse(""));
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
        if (!open) audience(scope);
        room(scope, open);
        if (open) embed(scope, said);
        life(scope, open);
        yaml.value("memory", Quantities.words(ImportResult.COUNTED));
        yaml.value("memory-limit", "unlimited");
        yaml.close();
    }

    private Optional<String> obstacle(Optional<AppId> id) {
        if (written.size() == SettingsReader.APPS_MOST)
            return Optional.of("Carrel supports at most " + SettingsReader.APPS_MOST + " apps");
        if (id.isEmpty())
            return Optional.of("an app name must contain letters or digits; add the"
                    + " app to the `apps` section under a valid name");
        return Optional.empty();
    }

    /// How many share one R, and how many there may be where the file says it.
    private void room(ShinyServerScope scope, boolean open) {
        Optional<Directive> said = scope.find("simple_scheduler", "utilization_scheduler");
        int each = number(said, 0, USUAL_SEATS);
        int processes = said.filter(it -> it.is("utilization_scheduler")).isPresent() ? number(said, 2, 0) : 1;
        long most = said.isEmpty() ? 0 : (long) each * processes;
        if (open) yaml.value("visitors", most == 0 ? "true" : Long.toString(Math.min(most, Visitors.MOST)));
        else if (most > 0) yaml.value("sessions", Long.toString(Math.min(most, SESSIONS_MOST)));
        yaml.value("seats", Integer.toString(each == 0 ? Launching.SEATS_MOST : Math.min(each, Launching.SEATS_MOST)));
    }

    private void embed(ShinyServerScope scope, Directive said) {
        Optional<Directive> frames = scope.find("frame_options");
        String word = frames.map(Directive::first).orElse("allow").toLowerCase(Locale.ROOT);
        if (Set.of("deny", "sameorigin").contains(word)) return;
        Optional<String> site = frames.filter(it -> it.words().size() > 1)
                .map(it -> it.words().get(1).replaceAll("/+$", ""))
                .filter(Embedding::isSite);
        site.ifPresentOrElse(
                it -> yaml.list("embed", List.of(it)), () -> note(frames.orElse(said), ShinyServerAdvice.FRAMES));
    }

    private void life(ShinyServerScope scope, boolean open) {
        int unused = number(scope.find("app_session_timeout"), 0, 0);
        if (unused > 0) yaml.value("idle", Quantities.words(Duration.ofSeconds(unused)));
        else if (open) yaml.value("idle", UNUSED_PAGES);
        Optional<Directive> start = scope.find("app_init_timeout");
        int wait = number(start, 0, 0);
        if (wait > START_MOST) note(start.get(), "`app_init_timeout` was reduced to 1h, the maximum start timeout");
        if (wait > 0 && wait != USUAL_START)
            yaml.value("start-timeout", Quantities.words(Duration.ofSeconds(Math.min(wait, START_MOST))));
        if (scope.find("reconnect").filter(it -> !ShinyServerAdvice.isOn(it)).isPresent())
            yaml.value("resume-window", "never");
    }

    /// Only those who had to, not all where people could: `auth_…` alone says how.
    private static boolean signsIn(ShinyServerScope scope) {
        if (scope.own("auth_none").isPresent()) return false;
        return scope.own("required_user", "required_group").isPresent()
                || scope.above().filter(ShinyServerApps::signsIn).isPresent();
    }

    private void audience(ShinyServerScope scope) {
        Optional<Directive> users = scope.find("required_user");
        Optional<Directive> groups = scope.find("required_group");
        if (Stream.of(users, groups)
                .flatMap(Optional::stream)
                .anyMatch(it -> it.words().contains("*"))) return;
        List<String> names = fitting(users, name -> Optional.of(name).filter(UserId::isWellFormed));
        List<String> teams = fitting(groups, ShinyProxyApps::group);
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

    private List<String> fitting(Optional<Directive> said, Function<String, Optional<String>> fit) {
        List<String> all = new ArrayList<>();
        for (String word : said.map(Directive::words).orElse(List.of()))
            fit.apply(word.toLowerCase(Locale.ROOT))
                    .ifPresentOrElse(
                            all::add,
                            () -> note(
                                    said.get(),
                                    SettingsTree.shown(word) + " was not imported: names must have 1 to 64 characters"
                                            + " (letters, digits and _ . @ -) and start with a letter or `_`"));
        return all;
    }

    /// @param otherwise where there is no such word, or no number
    private static int number(Optional<Directive> said, int word, int otherwise) {
        return said.filter(it -> it.words().size() > word)
                .map(it -> it.words().get(word))
                .filter(text -> text.matches("\\d{1,9}"))
                .map(Integer::parseInt)
                .orElse(otherwise);
    }

    private void note(Directive said, String what) {
        notes.add(new SourcePosition(named, said.line(), 1), what);
    }
}
