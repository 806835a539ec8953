package org.carrel.feature.pools.web;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.route.MachinePath;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineDetails;
import org.carrel.feature.pools.service.Pools;
import org.carrel.feature.pools.service.Pools.Wanted;
import org.carrel.web.page.DeepLink;
import org.carrel.web.page.MachineAppStarter;
import org.carrel.web.page.PageFacts.NoticeFacts;
import org.carrel.web.page.PageResponses;
import org.carrel.web.page.PageWriter;
import org.carrel.web.page.PortalLinks;

/// Opens an app that runs on cloud instances. The user is redirected to their instance, or sees a waiting page.
/// `StartPages` has already checked that the user meant to start the app.
public record MachinePages(PageResponses responses, PortalLinks links, Pools pools, Audit audit)
        implements MachineAppStarter {
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    @Override
    public Answer start(Request request, MachineApp app, UserId user) throws InterruptedException {
        Wanted wanted;
        try {
            wanted = pools.requestMachine(app.pool(), user);
        } catch (IOException unreachable) {
            Message reason = MachineResources.UNREACHABLE;
            return responses.tryLaterPage(
                    request, "silent", "No machine is available right now", reason, RETRY_INTERVAL);
        } catch (IllegalArgumentException none) {
            Message reason = Message.plain(String.valueOf(none.getMessage()));
            return responses.tryLaterPage(
                    request, "impossible", "This app cannot be started", reason, Duration.ofMinutes(1));
        }
        Optional<String> machine = wanted instanceof Wanted.Given given
                ? given.place().machine().map(MachineDetails::id)
                : Optional.empty();
        Message reason = wanted instanceof Wanted.Waiting waiting ? waiting.message() : Message.plain(Entry.OK);
        audit.note(Entry.of(EventType.MACHINE_WANTED, user, reason)
                .with("pool", app.pool())
                .with("owner", user)
                .with("machine", machine.orElse("none"))
                .withRequest(request.head()));
        boolean posted = request.head().method().equals("POST");
        DeepLink landing = links.deepLink(request.head());
        if (machine.isPresent())
            return PageWriter.redirect(
                    posted ? 303 : 302, MachinePath.of(machine.get(), user).prefix() + "/" + landing.relativeUrl());
        // Redirect to a URL that can be reloaded without posting the form again.
        if (posted) return PageWriter.redirect(303, landing.appendTo("/app/" + app.id()));
        return queuePage(request, app, user, wanted instanceof Wanted.Waiting waiting ? waiting.place() : 1, reason);
    }

    private Answer queuePage(Request request, MachineApp app, UserId user, int position, Message reason) {
        String resource = MachineResources.MACHINES + "/" + app.id();
        String relativePath = resource.substring(ApiProtocol.ROOT.length());
        NoticeFacts.QueueStatus waits =
                new NoticeFacts.QueueStatus(position, null, resource + "/events", null, relativePath, user.value());
        return responses
                .queuePage(request, MachineApp.KIND, reason, RETRY_INTERVAL.toSeconds(), waits)
                .with("Retry-After", Long.toString(RETRY_INTERVAL.toSeconds()));
    }
}
