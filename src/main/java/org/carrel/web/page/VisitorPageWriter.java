package org.carrel.web.page;

import static org.carrel.web.page.PageWriter.escaped;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.domain.DurationFormat;
import org.carrel.base.http.Answer;
import org.carrel.base.http.RequestHead;
import org.carrel.web.page.PageFacts.VisitFacts;

/// The one page for visitors and frames, in any state: whole as it is sent, so that it says all without scripts
/// too, and goes on by itself then by being loaded again. The words are those of all pages: `wait.stage.<state>` is
/// what it says of a start, as the page of signed-in users does, else `visit.<state>`; `visit.<state>.more` is one
/// line below, `visit.<state>.button` leads on.
final class VisitorPageWriter {
    private static final Pattern NAME = Pattern.compile("\\{(\\w+)}");
    private static final String STAGE = "wait.stage.";
    private static final String VISIT = "visit.";
    private static final String GRANT = "grant";
    /// states whose button opens another window
    private static final Set<String> AWAY = Set.of("window", "cookies", "hindered", "sign-in");

    private final PageWriter writer;

    VisitorPageWriter(PageWriter writer) {
        this.writer = writer;
    }

    /// @param state  decides about the words
    /// @param title  of the app
    /// @param web    where the static files lie
    /// @param values for the places in the words
    /// @param next   where it goes on by itself; `""`: here; empty: it doesn't
    /// @param pause  before that
    /// @param button where the button leads
    /// @param facts  of a start, for the script
    record Shown(
            String state,
            String title,
            String web,
            Map<String, String> values,
            Optional<String> next,
            Duration pause,
            Optional<String> button,
            Optional<Start> start) {

        /// @param fetched percent of what is being fetched
        /// @param beside  the address below which its progress is told
        record Start(Duration elapsed, Optional<Duration> usual, OptionalInt fetched, String beside) {}

        static Shown of(String state, String title, String web) {
            return new Shown(
                    state, title, web, Map.of(), Optional.empty(), Duration.ZERO, Optional.empty(), Optional.empty());
        }

        Shown goingOnTo(String next, Duration pause) {
            return new Shown(state, title, web, values, Optional.of(next), pause, button, start);
        }

        Shown withButton(String where) {
            return new Shown(state, title, web, values, next, pause, Optional.of(where), start);
        }

        Shown granting(String grant) {
            return new Shown(state, title, web, Map.of(GRANT, grant), next, pause, button, start);
        }

        Shown inLine(int place, Optional<Duration> expected) {
            Map<String, String> more = new HashMap<>(values);
            more.put("place", Integer.toString(place));
            expected.ifPresent(time -> more.put("time", DurationFormat.words(time)));
            return new Shown(state, title, web, more, next, pause, button, start);
        }

        Shown starting(Duration elapsed, Optional<Duration> usual, OptionalInt fetched, String beside) {
            Map<String, String> more = new HashMap<>(values);
            usual.ifPresent(time -> more.put("time", DurationFormat.words(time)));
            return new Shown(
                    state,
                    title,
                    web,
                    more,
                    next,
                    pause,
                    button,
                    Optional.of(new Start(elapsed, usual, fetched, beside)));
        }

        /// Of the whole, from 0 to 100: by the usual time, ever slower, and never whole before it is. The script
        /// goes on with the same.
        Optional<Integer> done() {
            if (start.isPresent() && start.get().fetched().isPresent())
                return Optional.of(start.get().fetched().getAsInt());
            return start.flatMap(it -> it.usual().filter(Duration::isPositive).map(usual ->
                    (int) (100 * (1 - Math.exp(-1.6 * it.elapsed().toMillis() / usual.toMillis())))));
        }
    }

    /// One that shows no failure, such as a place in line.
    /// @param status as programs get it
    Answer.Whole everyday(RequestHead head, int status, Shown shown, List<String> sites) {
        return page(head, ExpectedRefusals.everyday(head, status), shown, sites);
    }

    /// @param sites that may show it within their pages
    Answer.Whole page(RequestHead head, int status, Shown shown, List<String> sites) {
        Map<String, String> bundle = writer.words(head);
        boolean inLine = shown.values().containsKey("place");
        String more = said(
                bundle,
                VISIT + (shown.start().isPresent() ? "usual" : inLine ? "expected" : shown.state() + ".more"),
                shown);
        // how long it takes isn't known yet
        if (more.isEmpty() && inLine) more = bundle.getOrDefault("visit.by-itself", "");
        Map<String, String> places = new HashMap<>();
        places.put("state", shown.state());
        places.put("title", escaped(shown.title()));
        places.put("said", escaped(said(bundle, (shown.start().isPresent() ? STAGE : VISIT) + shown.state(), shown)));
        places.put("more", escaped(more));
        places.put(
                "again", shown.next().map(next -> refresh(next, shown.pause())).orElse(""));
        places.put("progress", shown.start().isPresent() ? progress(shown, bundle) : "");
        places.put(
                "button",
                shown.button()
                        .map(where -> button(where, shown.state(), bundle))
                        .orElse(""));
        return writer.page(head, status, facts(shown, bundle), shown.web(), sites, places);
    }

    private static VisitFacts facts(Shown shown, Map<String, String> bundle) {
        Map<String, String> stages = new HashMap<>();
        if (shown.start().isPresent())
            for (String stage : List.of("queued", "fetching", "starting", "answering"))
                stages.put(stage, bundle.getOrDefault(STAGE + stage, stage));
        return new VisitFacts(
                shown.state(),
                shown.next().orElse(null),
                shown.pause().toMillis(),
                shown.start().map(it -> it.elapsed().toMillis()).orElse(null),
                shown.start()
                        .flatMap(Shown.Start::usual)
                        .map(Duration::toMillis)
                        .orElse(null),
                shown.start().map(Shown.Start::beside).orElse(null),
                stages,
                shown.values().get(GRANT));
    }

    /// @return empty when a place in it has no value: what isn't known isn't said
    private static String said(Map<String, String> bundle, String key, Shown shown) {
        StringBuilder text = new StringBuilder();
        Matcher names = NAME.matcher(bundle.getOrDefault(key, ""));
        while (names.find()) {
            String value = names.group(1).equals("title")
                    ? shown.title()
                    : shown.values().get(names.group(1));
            if (value == null) return "";
            names.appendReplacement(text, Matcher.quoteReplacement(value));
        }
        return names.appendTail(text).toString();
    }

    /// With a script the page asks more often, and without being loaded again.
    private static String refresh(String next, Duration pause) {
        String where = next.isEmpty() ? "" : ";url=" + escaped(next);
        String meta = "<meta http-equiv=\"refresh\" content=\"" + pause.toSeconds() + where + "\">";
        return pause.isZero() ? meta : "<noscript>" + meta + "</noscript>";
    }

    private static String progress(Shown shown, Map<String, String> bundle) {
        String value = shown.done().map(done -> " value=\"" + done + "\"").orElse("");
        return "<progress max=\"100\"" + value + " aria-label=\"" + escaped(bundle.getOrDefault("wait.progress", ""))
                + "\"></progress>";
    }

    /// What can't go on within somebody's page goes on beside it.
    private static String button(String where, String state, Map<String, String> bundle) {
        String words = bundle.getOrDefault(VISIT + state + ".button", bundle.getOrDefault("visit.again", ""));
        boolean away = AWAY.contains(state);
        return "<p><a class=\"button primary\" href=\"" + escaped(where) + "\""
                + (away ? " target=\"_blank\" rel=\"noopener\"" : "") + ">" + escaped(words) + "</a></p>";
    }
}
