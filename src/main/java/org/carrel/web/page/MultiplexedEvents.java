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
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.Destination;
import org.carrel.domain.route.Origin;
import org.carrel.domain.user.Principal;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.RequestId;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.session.access.Pages;
import org.carrel.web.rest.Problems;

/// `GET /.carrel/events?of=<address>&of=<address>…`: several event streams of one host as one, for all tabs of a
/// browser, which has six connections for them. Each address is asked as if the browser had asked for it itself, by
/// what proves somebody there; events are theirs, with the place of the address in the query and a space before their
/// data. `shut`, data the place alone: that stream was refused, or has ended.
final class MultiplexedEvents {
    static final String PATH = "/.carrel/events";
    static final String EACH = "of";
    static final int MOST = 100;

    /// of a stream, as a browser would ask for it
    private static final Pattern ADDRESS = Pattern.compile("/[\\w./~%-]*/events(\\?[!-~]*)?");

    private final PageContext means;
    private final Pages pages;

    MultiplexedEvents(PageContext means, Pages pages) {
        this.means = means;
        this.pages = pages;
    }

    static boolean areMeant(RequestHead head) {
        return head.method().equals("GET")
                && head.path().equals(PATH)
                && head.query().startsWith(EACH + "=");
    }

    Answer answer(Request request) throws IOException, InterruptedException {
        List<String> targets = targets(request.head().query());
        if (targets.size() > MOST)
            return Problems.of(
                    request.head(), 400, "at most " + MOST + " event streams can be combined in one request");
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
        for (String pair : query.split("&")) if (pair.startsWith(EACH + "=")) targets.add(decoded(pair.substring(3)));
        return targets;
    }

    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text, UTF_8);
        } catch (IllegalArgumentException broken) {
            return "";
        }
    }

    /// @return empty when it isn't to be had
    private Optional<Feed<Event>> feed(Request request, String target) throws IOException, InterruptedException {
        int mark = target.indexOf('?');
        String path = mark < 0 ? target : target.substring(0, mark);
        // no stream is joined to itself
        if (!ADDRESS.matcher(target).matches() || path.equals(PATH) && mark >= 0) return Optional.empty();
        RequestHead head = new Head(request.head(), path, mark < 0 ? "" : target.substring(mark + 1));
        Addresses addresses = means.addresses().get();
        Answer answer = switch (addresses.locate(head.host(), head.authority(), path, head.query())) {
            case Destination.Portal _ when path.startsWith("/api/") -> pages.portal(as(request, head, Origin.PORTAL));
            case Destination.Beside beside -> pages.beside(as(request, head, beside.origin()), beside);
            case Destination.Portal _, Destination.InSession _, Destination.OfService _, Destination.AtFront _ ->
                Answer.empty(404);
            case Destination.BesideService _, Destination.Elsewhere _, Destination.Nowhere _ -> Answer.empty(404);
        };
        return answer instanceof Answer.Events(var feed) ? Optional.of(feed) : Optional.empty();
    }

    private Request as(Request request, RequestHead head, Origin origin) {
        return new One(request, head, means.auth().identities().identify(head, origin));
    }

    /// One of the requests that came as one.
    private record One(Request all, RequestHead head, Identity identity) implements Request {
        @Override
        public Optional<Principal> principal() {
            return identity instanceof Identity.Known known ? Optional.of(known.principal()) : Optional.empty();
        }

        @Override
        public Proof proof() {
            return identity instanceof Identity.Known known ? known.proof() : Proof.NONE;
        }

        @Override
        public InputStream body() throws IOException {
            return all.body();
        }
    }

    /// The head as it came, but for the address.
    private record Head(RequestHead all, String path, String query) implements RequestHead {
        @Override
        public String method() {
            return all.method();
        }

        @Override
        public String host() {
            return all.host();
        }

        @Override
        public String authority() {
            return all.authority();
        }

        @Override
        public String scheme() {
            return all.scheme();
        }

        @Override
        public Optional<String> header(String name) {
            return all.header(name);
        }

        @Override
        public List<String> headers(String name) {
            return all.headers(name);
        }

        @Override
        public List<Header> allHeaders() {
            return all.allHeaders();
        }

        @Override
        public InetAddress remote() {
            return all.remote();
        }

        @Override
        public InetAddress peer() {
            return all.peer();
        }

        @Override
        public RequestId id() {
            return all.id();
        }
    }
}
