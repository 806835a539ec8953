package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.carrel.domain.session.Session;
import org.carrel.e2e.MeteredCarrel.Cost;
import org.carrel.e2e.MeteredCarrel.Size;
import org.carrel.gateway.support.RawClient;

/// The rows of "Cost as work grows" in docs/benchmarks.md. Each row prepares what it needs, does its typical work `n`
/// times, and checks that the work was done.
enum GrowingWork {
    /// Over one connection for each hundred, to one session.
    REQUESTS(500, 5_000) {
        @Override
        Cost cost(MeteredCarrel at, int n, Duration window) throws Exception {
            String id = at.carrel.start("u0", "a0", "default").get("id").asText();
            String request = "GET / HTTP/1.1\r\nHost: %s.localhost:%d\r\nAuthorization: Bearer %s\r\n\r\n"
                    .formatted(id, at.carrel.port, at.carrel.token("u0"));
            List<RawClient> clients = new ArrayList<>();
            Cost cost = at.costOf(() -> {
                for (int i = 0; i < n / 100; i++)
                    clients.add(new RawClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), at.carrel.port)));
                for (int i = 0; i < n; i++) {
                    RawClient.Reply reply = clients.get(i % clients.size()).exchange(request);
                    assertThat(reply.body()).isEqualTo("ok");
                    at.received.add(reply.head().length() + reply.body().length());
                }
            });
            for (RawClient client : clients) client.close();
            return cost;
        }
    },

    /// Users with the portal and the bar of a session open. Within the window each session is sampled and ends.
    PAGES(40, 400) {
        @Override
        Size size(int n) {
            return new Size(sizes.getLast(), 1, NEIGHBOURS);
        }

        @Override
        Cost cost(MeteredCarrel at, int n, Duration window) throws Exception {
            List<Session> sessions = new ArrayList<>();
            for (int i = 0; i < n; i++) sessions.add(at.neighbours.begin("u" + i, "a0"));
            List<OpenStream> pages = new ArrayList<>();
            for (Session session : sessions) {
                String user = session.owner().value();
                pages.add(OpenStream.ofPortal(at, user));
                pages.getLast().await(session.id().value(), "ready");
                pages.add(OpenStream.ofBar(at, user, session.id().value()));
            }
            Cost cost = at.costOf(() -> {
                spread(n, window, i -> at.neighbours.end(sessions.get(i)));
                for (int i = 0; i < pages.size(); i++)
                    pages.get(i).await(sessions.get(i / 2).id().value(), "ended");
            });
            for (OpenStream page : pages) page.close();
            sessions.forEach(at.neighbours::forget);
            return cost;
        }
    },

    /// Real processes on this node: one after the other begins, then all end, while an administrator watches.
    SESSIONS(20, 200) {
        @Override
        Size size(int n) {
            return new Size(sizes.getLast(), 1, 0);
        }

        @Override
        Cost cost(MeteredCarrel at, int n, Duration window) throws Exception {
            for (int i = 0; i < n; i++) at.carrel.token("u" + i);
            try (OpenStream page = OpenStream.ofPortal(at, "admin")) {
                return at.costOf(() -> {
                    List<String> ids = new ArrayList<>();
                    for (int i = 0; i < n; i++) {
                        ids.add(StartBurstTest.begin(at.carrel, "u" + i, "a0", "default"));
                        page.await(ids.getLast(), "ready");
                    }
                    for (String id : ids) {
                        ask(at, "admin", "DELETE", "/api/v1/sessions/" + id);
                        page.await(id, "ended");
                    }
                });
            }
        }
    },

    /// Sessions on other nodes.
    CLUSTER(300, 3_000) {
        @Override
        Size size(int n) {
            return new Size(1, 1, NEIGHBOURS);
        }

        @Override
        Cost cost(MeteredCarrel at, int n, Duration window) throws Exception {
            return turnover(at, n, window);
        }
    },

    /// Twenty users list the apps, and each app's own entry is asked for ten times.
    APPS(50, 500) {
        @Override
        Size size(int n) {
            return new Size(1, n, 0);
        }

        @Override
        Cost cost(MeteredCarrel at, int n, Duration window) throws Exception {
            return at.costOf(() -> {
                for (int i = 0; i < 20; i++)
                    assertThat(ask(at, "u0", "GET", "/api/v1/apps")).contains("\"a" + (n - 1) + '"');
                for (int i = 0; i < 10 * n; i++) ask(at, "u0", "GET", "/api/v1/apps/a" + i % n);
            });
        }
    },

    /// All sign in with a password, then each is recognised and signs out.
    USERS(200, 2_000) {
        @Override
        Size size(int n) {
            return new Size(n, 1, 0);
        }

        @Override
        Cost cost(MeteredCarrel at, int n, Duration window) throws Exception {
            return at.costOf(() -> {
                List<SignedInBrowser> browsers = new ArrayList<>();
                for (int i = 0; i < n; i++) browsers.add(SignedInBrowser.at(at.carrel.port, "u" + i));
                for (SignedInBrowser browser : browsers) {
                    at.received.add(browser.me(at.carrel.port).body().length());
                    browser.signOut(at.carrel.port);
                }
            });
        }
    },

    /// Other nodes with twenty sessions each.
    NODES(10, 50, 100, 200) {
        @Override
        Size size(int n) {
            return new Size(1, 1, n);
        }

        @Override
        Cost cost(MeteredCarrel at, int n, Duration window) throws Exception {
            return turnover(at, 20 * n, window);
        }
    },

    /// What the rows with other nodes cost without any work.
    REST(10) {
        @Override
        Size size(int n) {
            return new Size(1, 1, n);
        }

        @Override
        Cost cost(MeteredCarrel at, int n, Duration window) throws Exception {
            at.carrel.start("u0", "a0", "default"); // it has founded its cluster by then
            return at.costOf(() -> spread(1, window, _ -> {}));
        }
    };

    private static final int NEIGHBOURS = 10;

    /// the smallest first
    final List<Integer> sizes;

    GrowingWork(Integer... sizes) {
        this.sizes = List.of(sizes);
    }

    Size size(int n) {
        return new Size(1, 1, 0);
    }

    /// @param window over which the work is spread, in the rows where others than this node set the pace
    abstract Cost cost(MeteredCarrel at, int n, Duration window) throws Exception;

    /// So many sessions run on other nodes and are sampled. Within the window a tenth of them end and as many begin,
    /// while an administrator watches all.
    private static Cost turnover(MeteredCarrel at, int running, Duration window) throws Exception {
        List<Session> sessions = new ArrayList<>();
        for (int i = 0; i < running; i++) sessions.add(at.neighbours.begin("u" + i, "a0"));
        try (OpenStream page = OpenStream.ofPortal(at, "admin")) {
            for (Session session : sessions) page.await(session.id().value(), "ready");
            int changing = running / 10;
            return at.costOf(() -> {
                spread(changing, window, i -> {
                    at.neighbours.end(sessions.get(i));
                    sessions.add(at.neighbours.begin("u" + i, "a0"));
                });
                for (int i = 0; i < changing; i++) {
                    page.await(sessions.get(i).id().value(), "ended");
                    page.await(sessions.get(running + i).id().value(), "ready");
                }
            });
        } finally {
            sessions.forEach(at.neighbours::forget);
        }
    }

    private static String ask(MeteredCarrel at, String user, String method, String path) throws Exception {
        HttpResponse<String> answer = at.carrel.send(user, method, path, "");
        assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 299);
        at.received.add(answer.body().length());
        return answer.body();
    }

    /// Evenly over the window, to its end.
    private static void spread(int steps, Duration window, IntConsumer step) {
        long began = System.nanoTime();
        for (int i = 0; i < steps; i++) {
            step.accept(i);
            long due = began + window.toNanos() * (i + 1) / steps;
            while (System.nanoTime() - due < 0) LockSupport.parkNanos(due - System.nanoTime());
        }
    }
}
