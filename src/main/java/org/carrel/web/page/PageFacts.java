package org.carrel.web.page;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.carrel.web.api.Me;
import org.carrel.feature.notices.NoticeInfo;
import org.carrel.web.api.SharingInfo;
import org.carrel.web.api.WaitInfo;
import org.jspecify.annotations.Nullable;

/// What a page is told when it is sent: the JSON in `<script type="application/json" id="facts">{{facts}}</script>`.
/// Absent fields are left out. A template may also hold `{{lang}}` (`en`, `fr`, …), `{{nonce}}` (of this answer's
/// policy) and `{{web}}`: where the static files lie for this page, `/web` on the portal. Pages may be shown on a
/// session's own origin too, where `/web` is the app's; so scripts find their files relative to `import.meta.url`.
@JsonInclude(JsonInclude.Include.NON_NULL)
public sealed interface PageFacts {
    /// name of the template below `web/`, without `.html`
    String page();

    /// In the facts of every page, as `house`.
    /// @param logo    whether it has a picture: `logo` beside the static files
    /// @param contact whom to ask, may be empty
    /// @param notices to all users, now
    record HouseFacts(boolean logo, String contact, List<NoticeInfo> notices) {}

    /// `signin.html`: a form that posts `user`, `password`, `next` as `application/x-www-form-urlencoded` to
    /// `/sign-in`.
    /// @param title   of the installation, shown to people
    /// @param next    where to go afterwards; a path on the portal, to be sent back as it is
    /// @param user    as typed before, when the page is shown again
    /// @param problem why it is shown again: `wrong | wait | busy | form | signed-out`; the bundle has the sentence
    /// @param message the same as an English sentence, for pages that know no such word
    /// @param retryAfterSeconds with `wait` and `busy`
    /// @param providers where one may sign in instead; a button each
    /// @param provider  by its title: where it went wrong
    /// @param theirs    with `clocks`: its time
    /// @param ours      with `clocks`: this machine's time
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
        /// @param url absolute where the provider sends browsers back to one address only
        record Provider(String title, String url) {}

        @Override
        public String page() {
            return "signin";
        }
    }

    /// `onward.html`: leads on at once. A redirect would still count as one from the site that led here, and one that
    /// answers a form may not lead to another site.
    record OnwardFacts() implements PageFacts {
        @Override
        public String page() {
            return "onward";
        }
    }

    /// `home.html`: catalogue and my sessions.
    /// @param manages some app, and so may plan courses
    /// @param publishes owns a published app, or may publish one
    record HomeFacts(String title, Me me, boolean manages, boolean publishes) implements PageFacts {
        @Override
        public String page() {
            return "home";
        }
    }

    /// `cluster.html`: the nodes, for everybody who is signed in; only administrators may drain them.
    record ClusterFacts(String title, Me me) implements PageFacts {
        @Override
        public String page() {
            return "cluster";
        }
    }

    /// `admin.html`; only sent to administrators.
    record AdminFacts(String title, Me me) implements PageFacts {
        @Override
        public String page() {
            return "admin";
        }
    }

    /// `usage.html`: who used what; for who is no administrator their own part.
    /// @param zone in which days begin, as in `UsageInfo`
    record UsageFacts(String title, Me me, String zone) implements PageFacts {
        @Override
        public String page() {
            return "usage";
        }
    }

    /// `app.html`, at `/apps/<id>`: who uses an app, for whoever manages it.
    /// @param startUrl absolute, to be handed out
    record AppFacts(String title, Me me, String app, String appTitle, String description, String startUrl)
            implements PageFacts {
        @Override
        public String page() {
            return "app";
        }
    }

    /// `published.html`: the published apps that the reader manages, and how to publish.
    /// @param mostBytes of an upload
    /// @param password  as in `AccountFacts`
    /// @param again     as in `PeopleFacts`
    record PublishedListFacts(
            String title,
            Me me,
            boolean mayPublish,
            long mostBytes,
            String password,
            @Nullable String again,
            boolean isolated)
            implements PageFacts {
        @Override
        public String page() {
            return "published";
        }
    }

    /// `publishedapp.html`, at `/published/<guid>`, for its owners and administrators. As `PublishedListFacts`.
    /// @param pathMode sessions have no origins of their own
    record PublishedAppFacts(
            String title,
            Me me,
            String guid,
            boolean pathMode,
            boolean mayPublish,
            long mostBytes,
            String password,
            @Nullable String again,
            boolean isolated)
            implements PageFacts {
        @Override
        public String page() {
            return "publishedapp";
        }
    }

    /// `history.html`: sessions that have ended; for who is no administrator their own.
    /// @param zone in which days begin
    record HistoryFacts(String title, Me me, String zone) implements PageFacts {
        @Override
        public String page() {
            return "history";
        }
    }

    /// `audit.html`: who did what; only sent to administrators.
    /// @param zone in which days begin
    record AuditFacts(String title, Me me, String zone) implements PageFacts {
        @Override
        public String page() {
            return "audit";
        }
    }

    /// `courses.html`: those whose apps the reader manages.
    record CoursesFacts(String title, Me me) implements PageFacts {
        @Override
        public String page() {
            return "courses";
        }
    }

    /// `people.html`: users; only sent to administrators.
    /// @param mail     whether invitations can be sent
    /// @param proxies  providers whose people choose a password here, too
    /// @param password as in `AccountFacts`
    /// @param again    where this user proves again who they are; the page adds where to come back to. Absent: by a
    ///                 password, on the page
    /// @param isolated whether the tab may keep a confirmation for other pages (ADR 61)
    record PeopleFacts(
            String title,
            Me me,
            boolean mail,
            List<String> proxies,
            String password,
            @Nullable String again,
            boolean isolated)
            implements PageFacts {
        @Override
        public String page() {
            return "people";
        }
    }

    /// `account.html`: one's own.
    /// @param password where it is kept: `here`, `file` (the users file) or `elsewhere` (at a provider). `none`: it
    ///                 could be here, and isn't chosen yet
    /// @param again    as in `PeopleFacts`
    /// @param publishes as in `HomeFacts`
    record AccountFacts(
            String title, Me me, String password, @Nullable String again, boolean isolated, boolean publishes)
            implements PageFacts {
        @Override
        public String page() {
            return "account";
        }
    }

    /// `invitation.html`: a form that posts `code`, `user` and `password` to `/invitation`.
    /// @param user    whose link it is; absent: somebody new, who chooses a name too
    /// @param typed   the name, when the page is shown again
    /// @param message why it is
    record InvitationFacts(
            String title,
            String code,
            @Nullable String user,
            @Nullable String typed,
            @Nullable String message) implements PageFacts {
        @Override
        public String page() {
            return "invitation";
        }
    }

    /// `pools.html`; only sent to administrators.
    record PoolsFacts(String title, Me me) implements PageFacts {
        @Override
        public String page() {
            return "pools";
        }
    }

    /// `waiting.html`, at `/wait/<id>`. When the session is ready the page moves on to it.
    /// @param session   its id
    /// @param name      the user's name for it, mostly `default`
    /// @param usualMs   from asking to ready, when this app was started before
    /// @param eventsUrl server-sent events: `/api/v1/sessions/<id>/events`
    /// @param sessionUrl `/api/v1/sessions/<id>`, for DELETE
    /// @param startUrl  to try again after a failure
    /// @param landing   where in the session it moves on to: what follows the session's address, mostly nothing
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

    /// `ended.html`, with status 410; also served on a session's own origin, where scripts and styles lie below
    /// `/.carrel/web/`.
    /// @param sentence  why it ended
    /// @param endedAt   absent where it was somebody else's
    /// @param lastLines of its log, for who may read it; may be empty
    /// @param appOwners as in `SessionInfo`
    /// @param startUrl  absolute, starts it again
    /// @param portalUrl absolute
    /// @param reader    the user who is "you" in the sentence; empty where it was somebody else's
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

    /// `notice.html`: anything else that has to be said.
    /// @param kind  a word for pages that have a better sentence in their bundle: `not-found | forbidden | full |
    ///              draining | impossible | busy | dead | bad-request | cookies | refused`
    /// @param heading one line
    /// @param text  a sentence with the cause and the next step
    /// @param nextUrl where the button leads; `""`: the same page once more
    /// @param nextText on the button
    /// @param retryAfterSeconds when it may be worth trying again
    /// @param waits             of who waits
    /// @param instead           the user's own sessions, of which ending one makes room
    record NoticeFacts(
            String title,
            int status,
            String kind,
            String heading,
            String text,
            String nextUrl,
            String nextText,
            @Nullable Long retryAfterSeconds,
            @Nullable Waits waits,
            List<Own> instead,
            @Nullable Me me)
            implements PageFacts {
        /// For anybody.
        public NoticeFacts(
                String title,
                int status,
                String kind,
                String heading,
                String text,
                String nextUrl,
                String nextText,
                @Nullable Long retryAfterSeconds,
                @Nullable Waits waits,
                List<Own> instead) {
            this(title, status, kind, heading, text, nextUrl, nextText, retryAfterSeconds, waits, instead, null);
        }

        /// Without anything that waits or ends.
        public NoticeFacts(
                String title,
                int status,
                String kind,
                String heading,
                String text,
                String nextUrl,
                String nextText,
                @Nullable Long retryAfterSeconds) {
            this(title, status, kind, heading, text, nextUrl, nextText, retryAfterSeconds, null, List.of());
        }

        /// @param sessionUrl below the root of the API; to be deleted
        /// @param title      of its app, with its name where it has one
        record Own(String sessionUrl, String title, Instant since) {}

        /// @param position     in line; 1 is next
        /// @param expected     how long it will take yet, when that is known
        /// @param eventsUrl    keeps the place while it is followed; below the root of this host
        /// @param elsewhereUrl where it goes on without the machine that is silent
        /// @param ticketUrl    to be deleted by who gives up
        /// @param user         whose place it is
        public record Waits(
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

    /// `silent.html`, at `/app/<app>`: the machine that has the session doesn't answer.
    /// @param since        it has been silent
    /// @param sessionUrl   below the root of the API
    /// @param startUrl     leads back to the session when its machine answers
    /// @param elsewhereUrl begins anew on another machine
    /// @param anewAt       when that is done without asking, by `startUrl`
    /// @param filesOf      the user with whose files its app works; absent: it keeps none
    record SilentFacts(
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
            return "silent";
        }
    }

    /// `visit.html`: everything that is said to somebody without an account. Its words are in the page itself; a script
    /// makes it go on without being loaded again.
    /// @param state     `entering | queued | fetching | starting | answering | line | address | over | failed |
    ///                  silent | unreachable | closed | cookies | window`; for users in a frame also `sign-in |
    ///                  signed-in | forbidden | hindered | ended`
    /// @param next      where it goes on by itself; `""`: this page once more
    /// @param pauseMs   before that
    /// @param elapsedMs of a start
    /// @param usualMs   from asking to ready, when this app was started before
    /// @param beside    the address below which `events` tell of the session
    /// @param stages    what is said at each stage of a start
    /// @param grant     for the frame that opened this window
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

    /// `consent.html`: a link from elsewhere asks to start something; a form with one button posts `csrf` to `action`.
    /// @param name of the session
    record ConsentFacts(String title, String appTitle, String app, String name, String csrf, String action, Me me)
            implements PageFacts {
        @Override
        public String page() {
            return "consent";
        }
    }

    /// `join.html`, at `/join`: a way into somebody else's session. A form posts `csrf` and `code`, or `session` and
    /// `role`, to `/join`.
    /// @param owner   whose session it is
    /// @param code    of the link that led here; absent: an administrator wants in, and asks
    /// @param session with an administrator, its id
    /// @param role    `view` or `work`, by the link
    /// @param until   when the stay would end
    /// @param roles   of which an administrator chooses one
    /// @param asked   they have: the page waits for the answer, and leads to `sessionUrl` then
    /// @param welcome they come in without asking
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

    /// `signout.html`: a form with one button posts the csrf of `me` to `/sign-out`.
    record SignOutFacts(String title, Me me) implements PageFacts {
        @Override
        public String page() {
            return "signout";
        }
    }

    /// Not a page: `GET /.carrel/state` beside a session, and each `state` event of `/.carrel/events`, for the bar.
    /// `POST /.carrel/extend` and `POST /.carrel/stop` (header `X-Carrel-Token: bar`, no body) answer with it too.
    /// @param user    who looks at the page
    /// @param owner   whose session it is, where that is somebody else
    /// @param role    what they may do in it then: `view` or `work`
    /// @param state   `reserved | starting | ready | draining | ended`, or `left`: they are no longer let in
    /// @param stage   of a start: `queued | fetching | starting | answering`
    /// @param percent of what is being fetched
    /// @param visitor they have no account, so nothing but this session is theirs
    /// @param verdict `keep | warn | stop`, when known
    /// @param reason  a sentence: why it is kept, would be stopped, or ended
    /// @param stopsAt when it would be stopped if nothing changes
    /// @param stopsAnyway then it is stopped also when it is used
    /// @param silentSince since when its machine doesn't answer: the rest is as it was then
    /// @param roles       that its user may give to others; none: nobody can be invited
    /// @param adminsEnter administrators come in without asking
    /// @param sharing     for its user: who else may use it
    /// @param notices to all users, now
    /// @param version of a published app: `current | superseded | withdrawn`
    /// @param names   real names by user name: of the guests for the owner, and of the owner for a guest
    record BesideState(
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
            List<NoticeInfo> notices,
            String kind,
            @Nullable String version,
            Map<String, String> names) {}
}
