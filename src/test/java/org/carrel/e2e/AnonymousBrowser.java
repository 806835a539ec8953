package org.carrel.e2e;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Simulates an anonymous visitor's browser without JavaScript. It stores cookies per host, and follows redirects and
/// meta refresh tags.
final class AnonymousBrowser {
    private static final Pattern COOKIE = Pattern.compile("Set-Cookie: ([^=]+)=([^;\r]*)");
    private static final Pattern LOCATION = Pattern.compile("Location: (?:http://([^/\r]+))?([^\r]*)");
    private static final Pattern STATUS = Pattern.compile("HTTP/1.1 (\\d{3})");
    private static final Pattern META_REFRESH =
            Pattern.compile("http-equiv=\"refresh\" content=\"(\\d+)(?:;url=([^\"]*))?\"");
    private static final Pattern STATUS_MESSAGE = Pattern.compile("id=\"said\" role=\"status\">([^<]*)<");
    private static final int MAX_REDIRECTS = 20;

    private final int port;
    private final Map<String, Map<String, String>> jars = new HashMap<>();
    private String host;
    private String target;
    /// The status codes of all responses so far.
    final List<Integer> statuses = new ArrayList<>();
    /// The distinct status messages that the waiting page has shown.
    final List<String> statusMessages = new CopyOnWriteArrayList<>();

    AnonymousBrowser(int port, String target) {
        this.port = port;
        this.host = "localhost:" + port;
        this.target = target;
    }

    /// Reloads until the page is no longer a waiting page, and returns its content.
    String awaitApp() throws Exception {
        String[] page = {""};
        RunningCarrel.await("the app for " + this, () -> {
            try {
                page[0] = load();
                Matcher says = STATUS_MESSAGE.matcher(page[0]);
                if (says.find() && !statusMessages.contains(says.group(1))) statusMessages.add(says.group(1));
                Matcher again = META_REFRESH.matcher(page[0]);
                if (!again.find()) return true;
                if (again.group(2) != null) target = again.group(2).replace("&amp;", "&");
                // Wait for the refresh interval, as a browser does.
                TimeUnit.SECONDS.sleep(Long.parseLong(again.group(1)));
                return false;
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        return page[0];
    }

    /// Loads the current URL once, following redirects.
    String load() throws IOException {
        for (int step = 0; step < MAX_REDIRECTS; step++) {
            RawHttp answer = get(target, "Accept: text/html", "Sec-Fetch-Dest: document", "Sec-Fetch-Site: none");
            Matcher location = LOCATION.matcher(answer.head());
            if (!location.find()) return answer.body();
            if (location.group(1) != null) host = location.group(1);
            target = location.group(2);
        }
        throw new AssertionError("led in circles: " + this);
    }

    /// Sends a GET request to the current host with that host's cookies.
    RawHttp get(String path, String... headers) throws IOException {
        Map<String, String> jar = jars.computeIfAbsent(host, _ -> new LinkedHashMap<>());
        List<String> all = new ArrayList<>(List.of(headers));
        if (!jar.isEmpty())
            all.add("Cookie: "
                    + jar.entrySet().stream()
                            .map(it -> it.getKey() + "=" + it.getValue())
                            .collect(Collectors.joining("; ")));
        RawHttp answer = RawHttp.send(port, host, "GET", path, "", all.toArray(String[]::new));
        Matcher status = STATUS.matcher(answer.statusLine());
        statuses.add(status.find() ? Integer.parseInt(status.group(1)) : 0);
        Matcher cookie = COOKIE.matcher(answer.head());
        while (cookie.find()) jar.put(cookie.group(1), cookie.group(2));
        return answer;
    }

    /// Signs in at the current host, which must be one of the portal's.
    AnonymousBrowser signIn(String user) throws IOException {
        RawHttp answer = RawHttp.send(
                port,
                host,
                "POST",
                "/sign-in",
                "user=" + user + "&password=" + RunningCarrel.PASSWORD,
                "Origin: http://" + host,
                "Content-Type: application/x-www-form-urlencoded");
        Matcher cookie = COOKIE.matcher(answer.head());
        while (cookie.find())
            jars.computeIfAbsent(host, _ -> new LinkedHashMap<>()).put(cookie.group(1), cookie.group(2));
        return this;
    }

    /// Returns the ID of the session whose origin the browser has reached.
    String session() {
        return host.substring(0, host.indexOf('.'));
    }

    /// Switches back to the portal's host and its cookies.
    void toPortal() {
        host = "localhost:" + port;
    }

    AnonymousBrowser onHost(String name) {
        host = name + ":" + port;
        return this;
    }

    /// Points this browser at another path on the portal.
    AnonymousBrowser at(String address) {
        toPortal();
        target = address;
        return this;
    }

    @Override
    public String toString() {
        return "http://" + host + target + " " + statusMessages + " " + statuses;
    }
}
