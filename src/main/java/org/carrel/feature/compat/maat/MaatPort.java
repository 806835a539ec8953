package org.carrel.feature.compat.maat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.carrel.auth.identity.Identities;
import org.carrel.base.http.Answer;
import org.carrel.base.http.BufferedFeed;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.Destination;
import org.carrel.domain.route.Origin;
import org.carrel.gateway.Gateway;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.context.GatewayMetrics;
import org.carrel.gateway.context.GatewaySettings;
import org.carrel.launch.OsMonitor;
import org.carrel.server.metrics.Metrics;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.session.access.Pages;

/// A separate HTTP listener for Maât load balancers. It has a single handler, and no sessions, cookies or users.
///
/// Open this listener before the main gateway. During a hot restart, the old process then releases the port before the
/// new process needs it.
public final class MaatPort {
    /// A low limit is enough. There are few load balancers, they reuse connections, and each response is one line.
    private static final int MAX_CONNECTIONS = 256;

    private static final int MAX_CONCURRENT_REQUESTS = 32;
    private static final int HEAD_BYTES = 4 << 10;

    private MaatPort() {}

    public static Gateway open(
            MaatSettings settings, Supplier<Addresses> addresses, OsMonitor watch, Metrics metrics, InstantSource time)
            throws IOException {
        MaatApi api = new MaatApi(
                new MaatApi.Rules(
                        settings.process(), settings.processesPerUser(), settings.requestLife(), settings::allows),
                watch,
                time);
        registerMetrics(api, metrics);
        GatewaySettings defaults = GatewaySettings.on(new InetSocketAddress(
                settings.listen().address(), settings.listen().port()));
        GatewaySettings listener = new GatewaySettings(
                defaults.listen(),
                limits(),
                Duration.ofSeconds(1),
                List.of(),
                Optional.empty(),
                1,
                defaults.nativeEpoll(),
                Optional.empty());
        Admission noSessions = _ -> new Admission.Verdict.Absent();
        return Gateway.listen(
                listener, addresses, NO_IDENTITIES, EMPTY_VIEWS, noSessions, pages(api), GatewayMetrics.NONE);
    }

    private static GatewayLimits limits() {
        GatewayLimits.Sizes sizes = GatewayLimits.Sizes.DEFAULT;
        int requestsPerConnection = GatewayLimits.Counts.DEFAULT.requestsPerConnection();
        return new GatewayLimits(
                new GatewayLimits.Sizes(HEAD_BYTES, sizes.headFields(), 0, sizes.frameBytes()),
                new GatewayLimits.Counts(
                        MAX_CONNECTIONS, MAX_CONNECTIONS, requestsPerConnection, MAX_CONCURRENT_REQUESTS, 0, 1, 0),
                GatewayLimits.Timeouts.DEFAULT);
    }

    private static void registerMetrics(MaatApi api, Metrics metrics) {
        api.outcomeCounts()
                .forEach((answer, count) -> metrics.counter(
                        "carrel.maat.requests",
                        "Number of times that a load balancer asked this node to accept a user, by response",
                        Map.of("answer", answer),
                        count::sum));
        String refusedHelp = "Number of load balancer requests that were rejected";
        metrics.counter("carrel.maat.refused", refusedHelp, Map.of("reason", "address"), api::forbiddenCount);
        metrics.counter("carrel.maat.refused", refusedHelp, Map.of("reason", "rate"), api::rateLimitedCount);
        metrics.gauge(
                "carrel.maat.waiting",
                "Number of users who came through a load balancer and are waiting for their process to start",
                Map.of(),
                api::pendingCount);
    }

    private static Pages pages(Handler api) {
        return new Pages() {
            @Override
            public Answer portal(Request request) throws IOException, InterruptedException {
                return api.answer(request);
            }

            @Override
            public Answer sessionResource(Request request, Destination.SessionResource place) {
                return Answer.text(404, "404: this port does not serve sessions\n");
            }

            @Override
            public Answer serviceResource(Request request, Destination.ServiceResource place) {
                return Answer.text(404, "404: this port does not serve services\n");
            }

            @Override
            public Answer proxyError(Request request, Destination.InSession place, ProxyFailure hindrance) {
                return Answer.text(404, "404: this port does not serve sessions\n");
            }
        };
    }

    private static final Identities NO_IDENTITIES = new Identities() {
        @Override
        public Identity identify(RequestHead head, Origin origin) {
            return new Identity.Nobody();
        }

        @Override
        public long version() {
            return 0;
        }
    };

    private static final Views EMPTY_VIEWS = new Views() {
        @Override
        public View current() {
            return View.EMPTY;
        }

        @Override
        public Feed<View> follow() {
            return new BufferedFeed<>(() -> {});
        }
    };
}
