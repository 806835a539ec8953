package org.carrel.web.page;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.carrel.web.api.Me;
import org.carrel.web.api.SharingInfo;
import org.carrel.web.api.WaitInfo;
import org.jspecify.annotations.Nullable;

/// The data that is embedded in a page as JSON, in `<script type="application/json" id="facts">{{facts}}</script>`.
/// Null fields are omitted.
///
/// A template may also contain `{{lang}}` (such as `en`), `{{nonce}}` (the response's CSP nonce) and `{{web}}` (the
/// base path of the static files, `/web` on the portal). Pages can also be served on a session's origin, where `/web`
/// belongs to the app. Scripts must therefore locate files relative to `import.meta.url`.
@JsonInclude(JsonInclude.Include.NON_NULL)
public interface PageFacts {
    /// Returns the name of the template in `web/`, without `.html`.
    String page();

    /// The branding and notices, which every page receives in the JSON field "house".
    /// @param logo whether a logo is available as `logo` among the static files
    /// @param contact the support contact, which may be empty
    /// @param notices the current notices for all users
    record BrandingFacts(boolean logo, String contact, List<?> notices) {}

    /// The data for `signin.html`, whose form posts `user`, `password` and `next` to `/sign-in` as
    /// `application/x-www-form-urlencoded`.
    /// @param title the display name of the installation
    /// @param next the portal path to open after the sign-in, which the form must send back unchanged
    /// @param user the name that the user typed, if the page is shown again
    /// @param problem the message key for why the page is shown again: `wrong | wait | busy | form | signed-out`
    /// @param message the English text to show if the message key is unknown
    /// @param retryAfterSeconds the waiting time for `wait` and `busy`
    /// @param providers the identity providers, each of which gets a button
    /// @param provider the title of the provider at which the sign-in failed
    /// @param theirs the provider's time, for the problem `clocks`
    /// @param ours this machine's time, for the problem `clocks`
    record SignInFacts(
            String title,
            String next,
            @Nullable String user,
            @Nullable String problem,
            @Nullable String message,
            @Nullable Long retryAfterSeconds,
            List<Provider> providers,
            @Nullable String provider,
            @Nullable Instant theirs,
            @Nullable Instant ours)
            implements PageFacts {
        /// @param url the sign-in URL, which is absolute if the provider redirects back to only one host
        record Provider(String title, String url) {}

        @Override
        public String page() {
            return "signin";
        }
    }

    /// The data for `onward.html`, which redirects immediately. An HTTP redirect would still count as coming from
    /// the referring site, and after a form submission it may not lead to another site.
    record OnwardFacts() implements PageFacts {
        @Override
        public String page() {
            return "onward";
        }
    }

    /// The data for a page that loads everything else from the REST API.
    ///
    /// @param zone the time zone for day boundaries, if the page groups its data by day
    record PlainFacts(
            @JsonIgnore String page,
            String title,
            Me me,
            @Nullable String zone) implements PageFacts {}

    /// The data for `home.html`, which shows the app catalog and the user's sessions.
    /// @param manages whether the user manages an app, and can therefore schedule courses
    /// @param publishes whether the user owns a published app or may publish one
    record HomeFacts(String title, Me me, boolean manages, boolean publishes) implements PageFacts {
        @Override
        public String page() {
            return "home";
        }
    }

    /// The data for `app.html` at `/apps/<id>`, which shows an app's usage to its managers.
    /// @param startUrl the absolute URL to give to users
    record AppFacts(String title, Me me, String app, String appTitle, String description, String startUrl)
            implements PageFacts {
        @Override
        public String page() {
            return "app";
        }
    }

    /// The data for `account.html`, the user's own account page.
    /// @param password where the password is stored: `here` (the user registry), `file` (the users file),
    ///     `elsewhere` (a provider) or `none` (not chosen yet)
    /// @param again the URL for re-authentication, to which the page appends the return path; null if the user
    ///     re-authenticates with a password
    /// @param isolated whether the tab may keep a confirmation for other pages (ADR 12)
    /// @param publishes as in `HomeFacts`
    record AccountFacts(
            String title, Me me, String password, @Nullable String again, boolean isolated, boolean publishes)
            implements PageFacts {
        @Override
        public String page() {
            return "account";
        }
    }

    /// The data for `waiting.html` at `/wait/<id>`, which opens the session once it is ready.
    /// @param session the session ID
    /// @param name the user's name for the session, usually `default`
    /// @param usualMs the typical startup time, if the app has been started before
    /// @param eventsUrl the event stream, `/api/v1/sessions/<id>/events`
    /// @param sessionUrl the URL for a DELETE request, `/api/v1/sessions/<id>`
    /// @param startUrl the URL for trying again after a failure
    /// @param landing the path and query to append to the session's URL, usually empty
    /// @param appOwners as in `SessionInfo`
    record WaitingFacts(
            String title,
            String session,
            String appTitle,
            String name,
            Instant since,
            @Nullable Long usualMs,
            String eventsUrl,
            String sessionUrl,
            String startUrl,
            String landing,
            @Nullable List<String> appOwners,
            Me me)
            implements PageFacts {
        @Override
        public String page() {
            return "waiting";
        }
    }

    /// The data for `ended.html`, which has status 410. The page is also served on a session's origin, where the
    /// static files are under `/.carrel/web/`.
    /// @param sentence the reason why the session ended
    /// @param endedAt the end time; null for another user's session
    /// @param lastLines the last log lines, if the user may read them
    /// @param appOwners as in `SessionInfo`
    /// @param startUrl the absolute URL that starts the session again
    /// @param portalUrl the absolute URL of the portal
    /// @param reader the user whom the reason refers to as "you"; empty for another user's session
    record EndedFacts(
            String title,
            String appTitle,
            String sentence,
            @Nullable Instant endedAt,
            List<String> lastLines,
            @Nullable List<String> appOwners,
            String startUrl,
            String portalUrl,
            String reader)
            implements PageFacts {
        @Override
        public String page() {
            return "ended";
        }
    }

    /// The data for `notice.html`, the generic message page.
    /// @param kind the key of a more specific message in the bundle, such as `not-found`, `forbidden`, `full`,
    ///     `draining`, `impossible`, `busy`, `dead`, `bad-request`, `cookies` or `refused`
    /// @param heading a one-line heading
    /// @param text a sentence with the cause and the next step
    /// @param nextUrl the button's target, or `""` to reload the page
    /// @param nextText the button's label
    /// @param retryAfterSeconds the suggested delay before trying again
    /// @param waits the queue status, if the user is waiting
    /// @param instead the user's own sessions, any of which can be stopped to allow the new one
    record NoticeFacts(
            String title,
            int status,
            String kind,
            String heading,
            String text,
            String nextUrl,
            String nextText,
            @Nullable Long retryAfterSeconds,
            @Nullable QueueStatus waits,
            List<StoppableSession> instead,
            @Nullable Me me)
            implements PageFacts {
        /// Creates a notice without a user menu, a queue status or sessions to stop.
        public NoticeFacts(
                String title,
                int status,
                String kind,
                String heading,
                String text,
                String nextUrl,
                String nextText,
                @Nullable Long retryAfterSeconds) {
            this(title, status, kind, heading, text, nextUrl, nextText, retryAfterSeconds, null, List.of(), null);
        }

        /// A session that the user can stop.
        /// @param sessionUrl the URL for a DELETE request, relative to the API root
        /// @param title the app's title, followed by the session's name if it has one
        record StoppableSession(String sessionUrl, String title, Instant since) {}

        /// The status of a queued request.
        /// @param position the position in the queue, starting at 1
        /// @param expected the remaining waiting time, if known
        /// @param eventsUrl the path of the event stream that keeps the position while it is open
        /// @param elsewhereUrl the URL that continues without waiting for an unreachable node
        /// @param ticketUrl the URL for a DELETE request that leaves the queue
        /// @param user the waiting user
        public record QueueStatus(
                @Nullable Integer position,
                @Nullable WaitInfo expected,
                String eventsUrl,
                @Nullable String elsewhereUrl,
                String ticketUrl,
                String user) {}

        @Override
        public String page() {
            return "notice";
        }
    }

    /// The data for `silent.html` at `/app/<app>`, which is shown when the session's node is unreachable.
    /// @param since when the node became unreachable
    /// @param sessionUrl the session's URL, relative to the API root
    /// @param startUrl the URL that returns to the session once the node responds
    /// @param elsewhereUrl the URL that starts a new session on another node
    /// @param anewAt the time after which `startUrl` starts a new session automatically
    /// @param filesOf the user whose files the app uses; null if the app keeps no files
    record NodeUnreachableFacts(
            String title,
            String appTitle,
            String node,
            Instant since,
            String sessionUrl,
            String startUrl,
            String elsewhereUrl,
            @Nullable Instant anewAt,
            @Nullable String filesOf)
            implements PageFacts {
        @Override
        public String page() {
            return "unreachable";
        }
    }

    /// The data for `visit.html`, which shows every status to anonymous visitors. The text is rendered on the
    /// server, and a script updates it without reloading.
    /// @param state `entering`, `queued`, `fetching`, `starting`, `answering`, `line`, `address`, `over`, `failed`,
    ///     `silent`, `unreachable`, `closed`, `cookies` or `window`; for users in a frame also `sign-in`,
    ///     `signed-in`, `forbidden`, `hindered` or `ended`
    /// @param next the URL to open automatically, or `""` to reload the page
    /// @param pauseMs the delay before opening `next`
    /// @param elapsedMs the time since the session was requested
    /// @param usualMs the typical startup time, if the app has been started before
    /// @param beside the base path of the session's `events` stream
    /// @param stages the text for each startup stage
    /// @param grant the sign-in grant for the frame that opened this window
    record VisitFacts(
            String state,
            @Nullable String next,
            long pauseMs,
            @Nullable Long elapsedMs,
            @Nullable Long usualMs,
            @Nullable String beside,
            Map<String, String> stages,
            @Nullable String grant)
            implements PageFacts {
        @Override
        public String page() {
            return "visit";
        }
    }

    /// The data for `consent.html`, which asks before a link from another site starts a session. Its form posts
    /// `csrf` to `action`.
    /// @param name the session's name
    record ConsentFacts(String title, String appTitle, String app, String name, String csrf, String action, Me me)
            implements PageFacts {
        @Override
        public String page() {
            return "consent";
        }
    }

    /// The data for `join.html`, which offers to join another user's session. Its form posts `csrf` to `/join`,
    /// with either `code` or both `session` and `role`.
    /// @param owner the session's owner
    /// @param code the code of the sharing link; null if an administrator is requesting access
    /// @param session the session ID, for an administrator's request
    /// @param role the link's role, `view` or `work`
    /// @param until when the access would expire
    /// @param roles the roles that an administrator can choose from
    /// @param asked whether a request is pending, in which case the page waits for approval and then opens
    ///     `sessionUrl`
    /// @param welcome whether administrators can join without approval
    record JoinFacts(
            String title,
            String owner,
            String appTitle,
            @Nullable String code,
            @Nullable String session,
            @Nullable String role,
            @Nullable Instant until,
            List<String> roles,
            boolean asked,
            boolean welcome,
            @Nullable String sessionUrl,
            Me me)
            implements PageFacts {
        @Override
        public String page() {
            return "join";
        }
    }

    /// The data for `signout.html`, whose form posts the CSRF token in `me` to `/sign-out`.
    record SignOutFacts(String title, Me me) implements PageFacts {
        @Override
        public String page() {
            return "signout";
        }
    }

    /// The toolbar's state. It is returned by `GET /.carrel/state` and sent in each `state` event of
    /// `/.carrel/events`. It is also the response to `POST /.carrel/extend` and `POST /.carrel/stop`, which take
    /// the header `X-Carrel-Token: bar` and no body.
    /// @param user the user who is viewing the page
    /// @param owner the session's owner, if that is another user
    /// @param role a participant's role, `view` or `work`
    /// @param state `reserved | starting | ready | draining | ended`, or `left` if the user no longer has access
    /// @param stage the startup stage: `queued | fetching | starting | answering`
    /// @param percent the progress of the fetching stage
    /// @param visitor whether the user is an anonymous visitor, who has only this session
    /// @param verdict the result of the idle check, if known: `keep | warn | stop`
    /// @param reason a sentence on why the session is kept, will be stopped or has ended
    /// @param stopsAt when the session will be stopped if nothing changes
    /// @param stopsAnyway whether the session will be stopped even if it is in use
    /// @param silentSince when the session's node became unreachable; the other fields date from that time
    /// @param roles the roles that the owner can give to others; empty if the session cannot be shared
    /// @param adminsEnter whether administrators can join without approval
    /// @param sharing the sharing details, which only the owner receives
    /// @param notices the current notices for all users
    /// @param version the status of a published app's version: `current | superseded | withdrawn`
    /// @param names real names by user name; the owner gets those of the participants, and a participant gets that
    ///     of the owner
    record ToolbarState(
            String session,
            String app,
            String appTitle,
            String name,
            String user,
            @Nullable String owner,
            @Nullable String role,
            String state,
            @Nullable String stage,
            @Nullable Integer percent,
            boolean visitor,
            @Nullable String verdict,
            @Nullable String reason,
            @Nullable Instant stopsAt,
            boolean stopsAnyway,
            @Nullable Instant silentSince,
            String portalUrl,
            String startUrl,
            List<String> roles,
            boolean adminsEnter,
            @Nullable SharingInfo sharing,
            List<?> notices,
            String kind,
            @Nullable String version,
            Map<String, String> names) {}
}
