package org.carrel.feature.pools.web;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.route.MachinePath;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.service.Pools.Rented;
import org.carrel.feature.pools.service.Pools.Wanted;
import org.carrel.web.api.ApiWords;
import org.carrel.web.page.DeepLink;
import org.carrel.web.page.PageContext;
import org.carrel.web.page.PageFacts.NoticeFacts;
import org.carrel.web.page.PageWriter;

/// What a click on an app with machines leads to: the user's machine, the same one each time, or a place in line.
/// Whether somebody meant it has been asked before: `StartPages`.
public final class MachinePages {
    private static final Duration SOON = Duration.ofSeconds(5);

    private final PageContext means;

    public MachinePages(PageContext means) {
        this.means = means;
    }

    public Answer begin(Request request, MachineApp app, UserId user) throws InterruptedException {
        Wanted wanted;
        try {
            wanted = means.pools().want(app.pool(), user);
        } catch (IOException silent) {
            String why = "The server that manages the cloud machines is not responding; try again in a moment.";
            return means.notNow(request, "silent", "No machine is available right now", why, SOON);
        } catch (IllegalArgumentException none) {
            String why = String.valueOf(none.getMessage());
            return means.notNow(request, "impossible", "This app cannot be started", why, Duration.ofMinutes(1));
        }
        Optional<String> machine =
                wanted instanceof Wanted.Given given ? given.place().machine().map(Rented::id) : Optional.empty();
        String why = wanted instanceof Wanted.Waiting waiting ? waiting.why() : Entry.OK;
        means.audit()
                .note(Entry.of(What.MACHINE_WANTED, user, why)
                        .with("pool", app.pool())
                        .with("owner", user)
                        .with("machine", machine.orElse("none"))
                        .asked(request.head()));
        boolean posted = request.head().method().equals("POST");
        DeepLink landing = means.landing(request.head());
        if (machine.isPresent())
            return PageWriter.redirect(
                    posted ? 303 : 302, MachinePath.of(machine.get(), user).prefix() + "/" + landing.below());
        // a page that can be loaded again
        if (posted) return PageWriter.redirect(303, landing.behind("/app/" + app.id()));
        return waits(request, app, user, wanted instanceof Wanted.Waiting waiting ? waiting.place() : 1, why);
    }

    private Answer waits(Request request, MachineApp app, UserId user, int place, String why) {
        String resource = ApiWords.MACHINES + "/" + app.id();
        NoticeFacts.Waits waits = new NoticeFacts.Waits(
                place, null, resource + "/events", null, resource.substring(ApiWords.ROOT.length()), user.value());
        NoticeFacts facts = new NoticeFacts(
                means.title(),
                503,
                MachineApp.KIND,
                "You are waiting",
                why,
                "",
                "",
                SOON.toSeconds(),
                waits,
                List.of());
        return means.writer().everyday(request.head(), 503, facts).with("Retry-After", Long.toString(SOON.toSeconds()));
    }
}
