package org.carrel.web.page;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.carrel.api.Me;
import org.carrel.api.OutOfMemoryInfo;
import org.carrel.api.SharingInfo;
import org.carrel.api.WaitInfo;
import org.carrel.api.WorkspaceInfo;
import org.carrel.cluster.view.SafeStartReport;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// The data that is embedded in a page as JSON, in `<script type="application/json" id="facts">{{facts}}</script>`.
/// Null fields are omitted.
///
/// A page template may also contain these placeholders:
/// - `{{lang}}`: the language, such as `en`
/// - `{{nonce}}`: the response's CSP nonce
/// - `{{web}}`: the base path of the static files
///
/// The base path is `/web` only on the portal. On a session's host, `/web` belongs to the app. Scripts must therefore
/// locate files relative to `import.meta.url`.
@JsonInclude(JsonInclude.Include.NON_NULL)
public interface PageFacts {
    /// Returns the name of the template in `web/`, without `.html`.
    String page();

    /// The branding and notices, which every page receives in the JSON field "house".
    /// @param logo whether a logo is available as `logo` among the static files
    /// @param contact the support contact, which may be empty
    /// @param notices the current notices for all users
    record BrandingFacts(boolean logo, String contact, List<?> notices) {}

    /// The data for `userchange.html`, which clears the content host's web origin for a new user.
    /// @param ticket the value that the page sends to `/.carrel/clear`
    /// @param next the path to open afterwards
    record UserChangeFacts(String ticket, String next) implements PageFacts {
        @Override
        public String page() {
            return "userchange";
        }
    }

    /// The data for `signin.html`. The page's form posts `user`, `password` and `next` to `/sign-in` as
    /// `application/x-www-form-urlencoded`.
    /// @param title the display name of the installation
    /// @param next the portal path to open after the sign-in. The form must send it back unchanged
    /// @param user the name that the user typed in the previous attempt, if any
    /// @param problem the key of the message that explains why the page is shown again: `wrong | wait | busy | form
    ///     | signed-out`
    /// @param message the English text to show if the message key is unknown
    /// @param retryAfterSeconds the waiting time for `wait` and `busy`
    /// @param providers the identity providers, each of which gets a button
    /// @param provider the title of the provider at which the sign-in failed
    /// @param theirs the time on the provider's clock, if `problem` is `clocks`
    /// @param ours the time on this machine's clock, if `problem` is `clocks`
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
        /// @param url the URL that starts the sign-in. If the identity provider redirects back to only one of
        ///     the portal's hosts, the URL is absolute
        record Provider(String title, String url) {}

        @Override
        public String page() {
            return "signin";
        }
    }

    /// The data for `onward.html`, a page that redirects as soon as it loads. The page avoids two limits of an HTTP
    /// redirect. After an HTTP redirect, the browser still attributes the request to the referring site. Also, an
    /// HTTP redirect after a form submission is not allowed to lead to another site.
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
    record HomeFacts(String title, Me me) implements PageFacts {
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
    ///     `elsewhere` (an identity provider) or `none` (not chosen yet)
    /// @param again the URL for re-authentication at an identity provider; null if the user re-authenticates with a
    ///     password. The page appends the return path
    /// @param isolated whether the browser tab may store the re-authentication token and reuse it on other portal
    ///     pages (ADR 12)
    /// @param publishes whether the user owns a published app or may publish one
    record AccountFacts(
            String title, Me me, String password, @Nullable String again, boolean isolated, boolean publishes)
            implements PageFacts {
        @Override
        public String page() {
            return "account";
        }
    }

    /// The data for `waiting.html` at `/wait/<id>`. The page waits until the session is ready, and then opens it.
    /// @param session the session ID
    /// @param name the session's name, usually `default`
    /// @param usualMs the typical startup time, if the app has been started before
    /// @param eventsUrl the event stream, `/api/v1/sessions/<id>/events`
    /// @param sessionUrl the URL at which a DELETE request stops the session, `/api/v1/sessions/<id>`
    /// @param startUrl the URL for trying again after a failure
    /// @param safeUrl the URL for trying again without the user's settings, if the app is an editor
    /// @param landing the path and query to open inside the session, usually empty
    /// @param appOwners the owners of a published app, who can read the session's log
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
            @Nullable String safeUrl,
            String landing,
            @Nullable List<String> appOwners,
            Me me)
            implements PageFacts {
        @Override
        public String page() {
            return "waiting";
        }
    }

    /// The data for `ended.html`, which has status 410. The page is also served on a session's own host, where the
    /// static files are under `/.carrel/web/`.
    /// @param sentence the reason why the session ended
    /// @param endedAt the end time; null for another user's session
    /// @param lastLines the last log lines, if the user may read them
    /// @param appOwners the owners of a published app, who can read the session's log
    /// @param startUrl the absolute URL that starts the session again
    /// @param safeUrl the absolute URL that starts a failed editor again without the user's settings
    /// @param portalUrl the absolute URL of the portal
    /// @param reader the user whom the page addresses as "you" when it shows `sentence`; empty for another user's
    ///     session
    record EndedFacts(
            String title,
            String appTitle,
            Message sentence,
            @Nullable Instant endedAt,
            List<String> lastLines,
            @Nullable List<String> appOwners,
            String startUrl,
            @Nullable String safeUrl,
            String portalUrl,
            String reader,
            @Nullable WorkspaceInfo workspace)
            implements PageFacts {
        @Override
        public String page() {
            return "ended";
        }
    }

    /// The data for `notice.html`, the generic message page.
    /// @param kind the key of a more specific text in the message bundle, such as `not-found`, `forbidden`, `full`,
    ///     `draining`, `impossible`, `busy`, `dead`, `bad-request`, `cookies` or `refused`
    /// @param heading a one-line heading
    /// @param text a sentence with the cause and the next step
    /// @param nextUrl the target of the page's button, or `""` to reload the page
    /// @param nextText the button's label
    /// @param retryAfterSeconds the suggested delay before trying again
    /// @param waits the queue status, if the user is waiting
    /// @param instead the user's own sessions. Stopping any of them lets the requested session start
    record NoticeFacts(
            String title,
            int status,
            String kind,
            String heading,
            Message text,
            String nextUrl,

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
                Message text,
                String nextUrl,
                @Nullable Long retryAfterSeconds) {
            this(title, status, kind, heading, text, nextUrl, retryAfterSeconds, null, List.of(), null);
        }

        /// A session that the user can stop.
        /// @param sessionUrl the URL for a DELETE request, relative to the API root
        /// @param title the app's title, followed by the session's name if it has one
        record StoppableSession(String sessionUrl, String title, Instant since) {}

        /// The status of a queued session request.
        /// @param position the position in the queue, starting at 1
        /// @param expected the remaining waiting time, if known
        /// @param eventsUrl the path of an event stream. While the stream is open, the request keeps its
        ///     position
        /// @param elsewhereUrl the URL of the action `elsewhere`, which any later status may offer
        /// @param ticketUrl the URL at which DELETE removes the request from the queue
        /// @param user the waiting user
        /// @param percent see `LineInfo`
        /// @param actions see `LineInfo`
        public record QueueStatus(
                @Nullable Integer position,
                @Nullable WaitInfo expected,
                String eventsUrl,
                @Nullable String elsewhereUrl,
                String ticketUrl,
                String user,
                @Nullable Integer percent,
                List<String> actions) {
            /// Creates a status without progress or actions.
            public QueueStatus(
                    @Nullable Integer position,
                    @Nullable WaitInfo expected,
                    String eventsUrl,
                    @Nullable String elsewhereUrl,
                    String ticketUrl,
                    String user) {
                this(position, expected, eventsUrl, elsewhereUrl, ticketUrl, user, null, List.of());
            }
        }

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

    /// The data for `visit.html`, the only status page for anonymous visitors. The server renders the text, and a
    /// script updates the text without reloading the page.
    /// @param state `entering`, `queued`, `fetching`, `starting`, `answering`, `line`, `address`, `over`, `failed`,
    ///     `silent`, `unreachable`, `closed`, `cookies` or `window`; for users in a frame also `sign-in`,
    ///     `signed-in`, `forbidden`, `hindered` or `ended`
    /// @param next the URL to open automatically, or `""` to reload the page
    /// @param pauseMs the delay before opening `next`
    /// @param elapsedMs the time since the session was requested
    /// @param usualMs the typical startup time, if the app has been started before
    /// @param beside the base path of the session's `events` stream
    /// @param stages the text for each startup stage
    /// @param grant in a sign-in popup, the sign-in grant to pass to the frame that opened the popup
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

    /// The data for `consent.html`. If a link from another site would start a session, this page first asks the
    /// user for consent. The page's form posts `csrf` to the URL `action`.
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
    /// @param me null if the portal cookie has expired
    record SignOutFacts(String title, @Nullable Me me) implements PageFacts {
        @Override
        public String page() {
            return "signout";
        }
    }

    /// The state of a session's toolbar.
    ///
    /// `GET /.carrel/state`, `POST /.carrel/extend` and `POST /.carrel/stop` return this record. The two POST
    /// requests need the header `X-Carrel-Token: bar` and have no body. `/.carrel/events` sends the record in each
    /// `state` event.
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
    /// @param silentSince when the session's node became unreachable. The other fields have not been updated since
    ///     then
    /// @param safeUrl the URL that starts the viewer's own editor again without the viewer's settings
    /// @param safeStart only the owner receives it
    /// @param roles the roles that the owner can give to others; empty if the session cannot be shared
    /// @param adminsEnter whether administrators can join without approval
    /// @param hasSecrets whether participants could read the viewer's personal secrets
    /// @param sharing the sharing details, which only the owner receives
    /// @param notices the current notices for all users
    /// @param version the status of a published app's version: `current | superseded | withdrawn`
    /// @param names maps user names to real names. The owner receives the participants' names, and a participant
    ///     receives the owner's name
    /// @param onEngine whether the app runs on Kubernetes or Slurm
    /// @param apiUrl the stable address, if the session runs a published API
    /// @param usesFormerHome whether the viewer's own session runs on a node that no longer stores its files
    /// @param filesVersion the folder below `web/` whose files browsers cache for a year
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
            @Nullable Message reasonMessage,
            @Nullable Instant stopsAt,
            boolean stopsAnyway,
            @Nullable Instant silentSince,
            String portalUrl,
            String startUrl,
            @Nullable String safeUrl,
            @Nullable SafeStartReport safeStart,
            List<String> roles,
            boolean adminsEnter,
            boolean hasSecrets,
            @Nullable SharingInfo sharing,
            List<?> notices,
            String kind,
            @Nullable String version,
            Map<String, String> names,
            boolean onEngine,
            @Nullable OutOfMemoryInfo outOfMemory,
            @Nullable WorkspaceInfo workspace,
            boolean offersRestart,
            @Nullable String apiUrl,
            boolean usesFormerHome,
            @Nullable MemoryGauge memory,
            @Nullable String filesVersion) {}

    /// @param percent the share of an editor's memory limit that is in use
    record MemoryGauge(long percent, long limitBytes) {}
}
