package org.carrel.web.page;

import static org.carrel.web.page.PageWriter.escapeHtml;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.base.http.Answer;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.DurationFormat;
import org.carrel.web.page.PageFacts.VisitFacts;

/// Renders the status page for anonymous visitors and embedded frames. If JavaScript is off, the page still works, and
/// reloads itself to show progress.
///
/// The text comes from the shared message bundles, under these keys:
/// - main line: `wait.stage.<state>` while a session is starting, otherwise `visit.<state>`
/// - second line: `visit.<state>.more`
/// - button label: `visit.<state>.button`
record VisitorPageWriter(PageWriter writer) {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");
    private static final String STAGE = "wait.stage.";
    private static final String VISIT = "visit.";
    private static final String GRANT = "grant";
    /// The states whose button opens a new window.
    private static final Set<String> NEW_WINDOW_STATES = Set.of("window", "cookies", "hindered", "sign-in");

    /// The content of the page.
    /// @param state selects the messages
    /// @param title the app's title
    /// @param web the base path of the static files
    /// @param values the values for the placeholders in the messages
    /// @param next the URL to open automatically, if any; `""` reloads the page
    /// @param pause the delay before opening `next`
    /// @param button the button's target
    /// @param start the startup progress, for the script
    record PageModel(
            String state,
            String title,
            String web,
            Map<String, String> values,
            Optional<String> next,
            Duration pause,
            Optional<String> button,
            Optional<Start> start) {

        /// @param fetched the progress of the fetching stage, in percent
        /// @param eventsBase the base path of the session's progress events
        record Start(Duration elapsed, Optional<Duration> typical, OptionalInt fetched, String eventsBase) {}

        static PageModel of(String state, String title, String web) {
            return new PageModel(
                    state, title, web, Map.of(), Optional.empty(), Duration.ZERO, Optional.empty(), Optional.empty());
        }

        PageModel withRefresh(String next, Duration pause) {
            return new PageModel(state, title, web, values, Optional.of(next), pause, button, start);
        }

        PageModel withButton(String where) {
            return new PageModel(state, title, web, values, next, pause, Optional.of(where), start);
        }

        PageModel withGrant(String grant) {
            return new PageModel(state, title, web, Map.of(GRANT, grant), next, pause, button, start);
        }

        PageModel withQueuePosition(int position, Optional<Duration> expected) {
            Map<String, String> more = new HashMap<>(values);
            more.put("place", Integer.toString(position));
            expected.ifPresent(time -> more.put("time", DurationFormat.format(time)));
            return new PageModel(state, title, web, more, next, pause, button, start);
        }

        PageModel starting(Duration elapsed, Optional<Duration> typical, OptionalInt fetched, String eventsBase) {
            Map<String, String> more = new HashMap<>(values);
            typical.ifPresent(time -> more.put("time", DurationFormat.format(time)));
            return new PageModel(
                    state,
                    title,
                    web,
                    more,
                    next,
                    pause,
                    button,
                    Optional.of(new Start(elapsed, typical, fetched, eventsBase)));
        }

        /// Returns the session's startup progress, from 0 to 100. During a download, this is the download's
        /// progress. Otherwise, it is an estimate from the typical startup time, which rises ever more slowly
        /// toward 100. The page's script uses the same formula.
        Optional<Integer> percentDone() {
            if (start.isPresent() && start.get().fetched().isPresent())
                return Optional.of(start.get().fetched().getAsInt());
            return start.flatMap(it -> it.typical().filter(Duration::isPositive).map(typical ->
                    (int) (100 * (1 - Math.exp(-1.6 * it.elapsed().toMillis() / typical.toMillis())))));
        }
    }

    /// Renders a page that shows a normal state, such as a queue position. Browser navigations get status 200.
    /// @param status the status for all other clients
    Answer.Whole statusPage(RequestHead head, int status, PageModel model, List<String> sites) {
        return page(head, ExpectedRefusals.navigationStatus(head, status), model, sites);
    }

    /// @param sites the sites that may frame the page
    Answer.Whole page(RequestHead head, int status, PageModel model, List<String> sites) {
        Map<String, String> bundle = writer.messages(head);
        boolean queued = model.values().containsKey("place");
        String more = format(
                bundle,
                VISIT + (model.start().isPresent() ? "usual" : queued ? "expected" : model.state() + ".more"),
                model);
        // The waiting time is not known yet.
        if (more.isEmpty() && queued) more = bundle.getOrDefault("visit.by-itself", "");
        Map<String, String> placeholders = new HashMap<>();
        placeholders.put("state", model.state());
        placeholders.put("title", escapeHtml(model.title()));
        placeholders.put(
                "said", escapeHtml(format(bundle, (model.start().isPresent() ? STAGE : VISIT) + model.state(), model)));
        placeholders.put("more", escapeHtml(more));
        placeholders.put(
                "again", model.next().map(next -> refresh(next, model.pause())).orElse(""));
        placeholders.put("progress", model.start().isPresent() ? progress(model, bundle) : "");
        placeholders.put(
                "button",
                model.button()
                        .map(where -> button(where, model.state(), bundle))
                        .orElse(""));
        return writer.page(head, status, facts(model, bundle), model.web(), sites, placeholders);
    }

    private static VisitFacts facts(PageModel model, Map<String, String> bundle) {
        Map<String, String> stages = new HashMap<>();
        if (model.start().isPresent())
            for (String stage : List.of("queued", "fetching", "starting", "answering"))
                stages.put(stage, bundle.getOrDefault(STAGE + stage, stage));
        return new VisitFacts(
                model.state(),
                model.next().orElse(null),
                model.pause().toMillis(),
                model.start().map(it -> it.elapsed().toMillis()).orElse(null),
                model.start()
                        .flatMap(PageModel.Start::typical)
                        .map(Duration::toMillis)
                        .orElse(null),
                model.start().map(PageModel.Start::eventsBase).orElse(null),
                stages,
                model.values().get(GRANT));
    }

    /// Formats a message. Returns an empty string if a placeholder has no value.
    private static String format(Map<String, String> bundle, String key, PageModel model) {
        StringBuilder text = new StringBuilder();
        Matcher names = PLACEHOLDER.matcher(bundle.getOrDefault(key, ""));
        while (names.find()) {
            String value = names.group(1).equals("title")
                    ? model.title()
                    : model.values().get(names.group(1));
            if (value == null) return "";
            names.appendReplacement(text, Matcher.quoteReplacement(value));
        }
        return names.appendTail(text).toString();
    }

    /// Returns the meta refresh tag that opens `next` after `pause`. If the pause is not zero, only browsers
    /// without JavaScript use the tag. In other browsers, a script polls more often and does not reload the page.
    private static String refresh(String next, Duration pause) {
        String where = next.isEmpty() ? "" : ";url=" + escapeHtml(next);
        String meta = "<meta http-equiv=\"refresh\" content=\"" + pause.toSeconds() + where + "\">";
        return pause.isZero() ? meta : "<noscript>" + meta + "</noscript>";
    }

    private static String progress(PageModel model, Map<String, String> bundle) {
        String value =
                model.percentDone().map(done -> " value=\"" + done + "\"").orElse("");
        return "<progress max=\"100\"" + value + " aria-label=\"" + escapeHtml(bundle.getOrDefault("wait.progress", ""))
                + "\"></progress>";
    }

    /// Renders the button. It opens a new window if the next step cannot happen inside a frame.
    private static String button(String where, String state, Map<String, String> bundle) {
        String label = bundle.getOrDefault(VISIT + state + ".button", bundle.getOrDefault("visit.again", ""));
        boolean newWindow = NEW_WINDOW_STATES.contains(state);
        return "<p><a class=\"button primary\" href=\"" + escapeHtml(where) + "\""
                + (newWindow ? " target=\"_blank\" rel=\"noopener\"" : "") + ">" + escapeHtml(label) + "</a></p>";
    }
}
