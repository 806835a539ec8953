package org.carrel.web.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.auth.Auth;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.RequestId;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.Destination;
import org.carrel.domain.route.Origin;
import org.carrel.domain.user.Principal;
import org.carrel.session.access.Pages;
import org.carrel.web.rest.ProblemResponses;

/// Serves `GET /.carrel/events?of=<url>&of=<url>…`, which combines several event streams of one host. Browsers allow
/// only six connections per host, so all tabs share one combined stream.
///
/// Each `of` URL is authenticated as if the browser had requested it directly. The data of each event starts with the
/// index of its URL and a space. If the stream of one URL is refused or ends, the browser receives a `shut` event that
/// contains only the index.
record MultiplexedEvents(PortalLinks links, Auth auth, Pages pages) {
    static final String PATH = Addresses.EVENTS_PATH;
    static final String STREAM_PARAMETER = "of";
    static final int MAX_STREAMS = 100;

    /// Matches the path and query of an event stream.
    private static final Pattern ADDRESS = Pattern.compile("/[\\w./~%-]*/events(\\?[!-~]*)?");

    static boolean handles(RequestHead head) {
        return head.method().equals("GET")
                && head.path().equals(PATH)
                && head.query().startsWith(STREAM_PARAMETER + "=");
    }

    Answer answer(Request request) throws IOException, InterruptedException {
        List<String> targets = targets(request.head().query());
        if (targets.size() > MAX_STREAMS)
            return ProblemResponses.of(
                    request.head(), 400, "at most " + MAX_STREAMS + " event streams can be combined in one request");
        List<Optional<Feed<Event>>> feeds = new ArrayList<>();
        try {
            for (String target : targets) feeds.add(feed(request, target));
        } catch (IOException | InterruptedException | RuntimeException broken) {
            feeds.forEach(feed -> feed.ifPresent(Feed::close));
            throw broken;
        }
        return new Answer.Events(new MultiplexedFeed(feeds));
    }

    private static List<String> targets(String query) {
        List<String> targets = new ArrayList<>();
        for (String pair : query.split("&"))
            if (pair.startsWith(STREAM_PARAMETER + "=")) targets.add(decoded(pair.substring(3)));
        return targets;
    }

    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text, UTF_8);
        } catch (IllegalArgumentException broken) {
            return "";
        }
    }

    /// @return empty if the stream does not exist or access is denied
    private Optional<Feed<Event>> feed(Request request, String target) throws IOException, InterruptedException {
        int mark = target.indexOf('?');
        String path = mark < 0 ? target : target.substring(0, mark);
        // A combined stream cannot contain another combined stream.
        if (!ADDRESS.matcher(target).matches() || path.equals(PATH) && mark >= 0) return Optional.empty();
        RequestHead head = new SubRequestHead(request.head(), path, mark < 0 ? "" : target.substring(mark + 1));
        Addresses addresses = links.addresses().get();
        Answer answer = switch (addresses.locate(head.host(), head.authority(), path, head.query())) {
            case Destination.Portal _
            when path.startsWith("/api/") -> pages.portal(subRequest(request, head, Origin.PORTAL));
            case Destination.SessionResource beside ->
                pages.sessionResource(subRequest(request, head, beside.origin()), beside);
            case Destination.Portal _, Destination.InSession _, Destination.OfService _, Destination.AtFront _ ->
                Answer.empty(404);
            case Destination.ServiceResource _,
                    Destination.SharedScript _,
                    Destination.Redirect _,
                    Destination.Unroutable _ -> Answer.empty(404);
        };
        return answer instanceof Answer.Events(var feed) ? Optional.of(feed) : Optional.empty();
    }

    private Request subRequest(Request request, RequestHead head, Origin origin) {
        return new SubRequest(request, head, auth.identities().identify(head, origin));
    }

    /// The request for one of the event streams that `MultiplexedEvents` combines.
    private record SubRequest(Request original, RequestHead head, Identity identity) implements Request {
        @Override
        public Optional<Principal> principal() {
            return identity instanceof Identity.Known known ? Optional.of(known.principal()) : Optional.empty();
        }

        @Override
        public AuthMethod authMethod() {
            return identity instanceof Identity.Known known ? known.authMethod() : AuthMethod.NONE;
        }

        @Override
        public InputStream body() throws IOException {
            return original.body();
        }
    }

    /// The original request head with a different path and query.
    private record SubRequestHead(RequestHead original, String path, String query) implements RequestHead {
        @Override
        public String method() {
            return original.method();
        }

        @Override
        public String host() {
            return original.host();
        }

        @Override
        public String authority() {
            return original.authority();
        }

        @Override
        public String scheme() {
            return original.scheme();
        }

        @Override
        public Optional<String> header(String name) {
            return original.header(name);
        }

        @Override
        public List<String> headers(String name) {
            return original.headers(name);
        }

        @Override
        public List<Header> allHeaders() {
            return original.allHeaders();
        }

        @Override
        public InetAddress remote() {
            return original.remote();
        }

        @Override
        public InetAddress peer() {
            return original.peer();
        }

        @Override
        public RequestId id() {
            return original.id();
        }
    }
}
