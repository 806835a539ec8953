package org.carrel.support.ec2;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.carrel.support.FreePort;

/// A fake of the EC2 Query API (version 2016-11-15), written from the API reference. It shares no classes with the
/// launcher.
///
/// The fake models client tokens, common errors, and listings and tags that lag separately for each instance.
/// Terminated instances stay listed for a while, and lose their tags earlier. Each instance runs a web server on its
/// own address, and Carrel's agent if the user data starts one.
///
/// Instances advance their state on demand and every 20 ms.
public final class FakeEc2 implements AutoCloseable {
    /// A failure to inject into API calls.
    public enum Fault {
        NONE,
        /// Every action fails with `RequestLimitExceeded`.
        THROTTLES,
        /// Launches fail with `InsufficientInstanceCapacity`.
        SOLD_OUT,
        /// Every action that is not a read takes effect, but the connection closes before the response.
        ANSWER_LOST
    }

    /// The behavior of a newly launched instance.
    public enum BootBehavior {
        BOOTS,
        /// The instance runs but never responds.
        NEVER_READY,
        /// The instance terminates at the moment when it would first respond.
        DIES_WHEN_READY
    }

    private static final String NAMESPACE = "http://ec2.amazonaws.com/doc/2016-11-15/";
    private static final DateTimeFormatter SIGNED = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'");
    /// Matches the launch parameters that must be equal in requests with the same client token.
    private static final Pattern COMPARED = Pattern.compile("(?!TagSpecification|ClientToken).*");

    final InstantSource time;
    final int web;
    final int agent;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<FakeInstance> instances = new ArrayList<>();
    private final int network = ThreadLocalRandom.current().nextInt(1, 255);
    private final List<String> calls = new ArrayList<>();
    /// The parameters of launches that failed for lack of capacity, by client token. A later request with the same
    /// token but different parameters is rejected.
    private final Map<String, Map<String, String>> failedLaunches = new TreeMap<>();
    private volatile Duration boot = Duration.ofSeconds(1);
    private volatile Duration lag = Duration.ZERO;
    private volatile Fault fault = Fault.NONE;
    private volatile BootBehavior bootBehavior = BootBehavior.BOOTS;

    public FakeEc2(InstantSource time) throws IOException {
        this.time = time;
        this.web = FreePort.next();
        this.agent = FreePort.next();
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 64);
        server.setExecutor(threads);
        server.createContext("/", this::serve);
        server.start();
        threads.submit(() -> {
            while (!Thread.interrupted()) {
                tick();
                Thread.sleep(20);
            }
            return null;
        });
    }

    /// Prints the settings for trying out a pool manually, and runs until the process is stopped.
    static void main() throws Exception {
        try (FakeEc2 ec2 = new FakeEc2(InstantSource.system())) {
            ec2.boot(Duration.ofSeconds(20));
            System.out.printf(
                    "pools:%n  lab: {image: ami-1, type: t3.large, region: eu-west-1, endpoint: \"%s\", web: %d, agent: %d, "
                            + "min-free: 1, max: 3}%n# AWS_ACCESS_KEY_ID=x AWS_SECRET_ACCESS_KEY=x carrel up%n",
                    ec2.endpoint(), ec2.webPort(), ec2.agentPort());
            Thread.currentThread().join();
        }
    }

    /// Returns the URL for the setting `endpoint`.
    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    /// Returns the port of each instance's web server, for the setting `web`.
    public int webPort() {
        return web;
    }

    /// Returns the port of each instance's agent, for the setting `agent`.
    public int agentPort() {
        return agent;
    }

    public void boot(Duration takes) {
        boot = takes;
    }

    /// Sets how far listings and tags may lag behind.
    public void lag(Duration max) {
        lag = max;
    }

    public void fault(Fault next) {
        fault = next;
    }

    /// Sets the behavior of instances that are launched from now on.
    public void bootBehavior(BootBehavior next) {
        bootBehavior = next;
    }

    Duration boot() {
        return boot;
    }

    /// Returns the action names of all calls so far.
    public synchronized List<String> calls() {
        return List.copyOf(calls);
    }

    public synchronized List<FakeInstance> instances() {
        return List.copyOf(instances);
    }

    /// Returns the pending and running instances, which are the ones that are billed.
    public List<FakeInstance> running() {
        return instances().stream().filter(FakeInstance::isOn).toList();
    }

    /// Performs all state changes that are due.
    public void tick() {
        instances().forEach(FakeInstance::tick);
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            try {
                String form = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                answer(exchange, form);
            } catch (Refused refused) {
                answer(
                        exchange,
                        refused.status,
                        "<Response><Errors><Error><Code>" + refused.code + "</Code><Message>" + refused.getMessage()
                                + "</Message></Error></Errors><RequestID>r</RequestID></Response>");
            }
        }
    }

    private void answer(HttpExchange exchange, String form) throws IOException {
        Map<String, String> parameters = new TreeMap<>();
        for (String part : form.split("&")) {
            String[] pair = part.split("=", 2);
            parameters.put(decoded(pair[0]), pair.length < 2 ? "" : decoded(pair[1]));
        }
        String action = parameters.getOrDefault("Action", "");
        String signature = Objects.toString(exchange.getRequestHeaders().getFirst("Authorization"), "");
        Fault now = fault;
        synchronized (this) {
            calls.add(action);
        }
        if (!signature.startsWith("AWS4-HMAC-SHA256 Credential="))
            throw new Refused(401, "AuthFailure", "AWS was not able to validate the provided access credentials");
        if (now == Fault.THROTTLES) throw new Refused(503, "RequestLimitExceeded", "Request limit exceeded.");
        String answer = act(action, parameters, exchange.getRequestHeaders().getFirst("X-Amz-Date"));
        // Close the connection without a response.
        if (now == Fault.ANSWER_LOST && !action.startsWith("Describe")) return;
        // In an STS response, the result element comes first.
        String id = action.equals("AssumeRole") ? "" : "<requestId>r</requestId>";
        answer(
                exchange,
                200,
                "<" + action + "Response xmlns=\"" + NAMESPACE + "\">" + id + answer + "</" + action + "Response>");
    }

    private static void answer(HttpExchange exchange, int status, String xml) throws IOException {
        byte[] body = ("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n" + xml).getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "text/xml;charset=UTF-8");
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }

    private String act(String action, Map<String, String> parameters, String signed) {
        return switch (action) {
            case "RunInstances" ->
                run(parameters, LocalDateTime.parse(signed, SIGNED).toInstant(ZoneOffset.UTC));
            case "DescribeInstances" -> describe(parameters);
            case "StartInstances" -> each(parameters, FakeInstance::start);
            case "TerminateInstances" -> each(parameters, FakeInstance::terminate);
            case "CreateTags" -> {
                Map<String, String> tags = pairs("Tag.", parameters);
                for (FakeInstance instance : named("ResourceId.", parameters)) instance.write(tags);
                yield "<return>true</return>";
            }
            // This action belongs to the AWS Security Token Service (STS), which uses the same protocol.
            case "AssumeRole" ->
                "<AssumeRoleResult><Credentials><AccessKeyId>ASIATAKEN</AccessKeyId><SecretAccessKey>s</SecretAccessKey>"
                        + "<SessionToken>t</SessionToken><Expiration>"
                        + Instant.now().plus(Duration.ofHours(1))
                        + "</Expiration></Credentials></AssumeRoleResult>";
            default -> throw new Refused(400, "InvalidAction", "The action " + action + " is not valid");
        };
    }

    private synchronized String run(Map<String, String> parameters, Instant signed) {
        if (signed.plus(Duration.ofMinutes(5)).isBefore(time.instant()))
            throw new Refused(400, "RequestExpired", "Request has expired.");
        Map<String, String> meant = parameters.entrySet().stream()
                .filter(entry -> COMPARED.matcher(entry.getKey()).matches())
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        String token = parameters.get("ClientToken");
        if (!failedLaunches.getOrDefault(token, meant).equals(meant)) throw mismatch();
        for (FakeInstance instance : instances)
            if (instance.token.equals(token) && instance.isRemembered()) {
                if (!instance.parameters.equals(meant)) throw mismatch();
                if (instance.state().equals("terminated"))
                    throw new Refused(
                            400,
                            "IdempotentInstanceTerminated",
                            "The client token you have provided is associated with a terminated instance. Please use a different client token.");
                return reservation(instance.describeAt(time.instant()));
            }
        if (!parameters.get("ImageId").startsWith("ami-"))
            throw new Refused(400, "InvalidAMIID.Malformed", "Invalid id: \"" + parameters.get("ImageId") + "\"");
        if (fault == Fault.SOLD_OUT) {
            failedLaunches.put(token, meant);
            throw new Refused(500, "InsufficientInstanceCapacity", "We currently do not have sufficient capacity.");
        }
        FakeInstance launched = launched(token, meant, pairs("TagSpecification.1.Tag.", parameters));
        return reservation(launched.describeAt(time.instant()));
    }

    private static Refused mismatch() {
        return new Refused(
                400,
                "IdempotentParameterMismatch",
                "Arguments on this idempotent request are inconsistent with arguments used in previous request(s).");
    }

    /// Launches an instance and assigns it to a user as the legacy pool service did.
    public synchronized FakeInstance launchLegacyInstance(String purpose, String userId) {
        Map<String, String> parameters = Map.of("ImageId", "ami-older", "InstanceType", "t2.large");
        return launched("1f6a-9c", parameters, Map.of("Purpose", purpose, "userId", userId));
    }

    private FakeInstance launched(String token, Map<String, String> parameters, Map<String, String> tags) {
        int number = instances.size() + 1;
        FakeInstance launched = new FakeInstance(
                this,
                String.format("i-%017x", ThreadLocalRandom.current().nextLong(1L << 60)),
                "127." + network + "." + number / 250 + "." + (number % 250 + 1),
                token,
                parameters,
                tags,
                bootBehavior);
        instances.add(launched);
        return launched;
    }

    private static String reservation(String item) {
        return "<reservationId>r-1</reservationId><ownerId>1</ownerId><instancesSet>" + item + "</instancesSet>";
    }

    /// Describes each instance in a state that may be stale by up to the configured lag.
    private String describe(Map<String, String> parameters) {
        StringBuilder items = new StringBuilder();
        for (FakeInstance instance : instances()) {
            long ago = lag.isZero() ? 0 : ThreadLocalRandom.current().nextLong(lag.toMillis());
            String item = instance.describeAt(time.instant().minusMillis(ago));
            if (item.isEmpty() || !instance.matchesFilters(parameters)) continue;
            items.append("<item>").append(reservation(item)).append("</item>");
        }
        return "<reservationSet>" + items + "</reservationSet>";
    }

    private String each(Map<String, String> parameters, java.util.function.Consumer<FakeInstance> change) {
        named("InstanceId.", parameters).forEach(change);
        return "<instancesSet/>";
    }

    private List<FakeInstance> named(String prefix, Map<String, String> parameters) {
        List<FakeInstance> named = new ArrayList<>();
        parameters.forEach((key, id) -> {
            if (key.startsWith(prefix))
                named.add(instances().stream()
                        .filter(instance -> instance.id.equals(id))
                        .findFirst()
                        .orElseThrow(() -> new Refused(
                                400, "InvalidInstanceID.NotFound", "The instance ID '" + id + "' does not exist")));
        });
        return named;
    }

    /// Parses parameters of the form `Tag.1.Key=a&Tag.1.Value=b`.
    private static Map<String, String> pairs(String prefix, Map<String, String> parameters) {
        Map<String, String> pairs = new TreeMap<>();
        Pattern key = Pattern.compile(Pattern.quote(prefix) + "(\\d+)\\.Key");
        parameters.forEach((name, value) -> {
            Matcher matcher = key.matcher(name);
            if (matcher.matches()) pairs.put(value, parameters.getOrDefault(prefix + matcher.group(1) + ".Value", ""));
        });
        return pairs;
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
        threads.close();
        for (FakeInstance instance : instances())
            try {
                instance.remove();
            } catch (IOException stays) {
                throw new UncheckedIOException(stays);
            }
    }

    private static final class Refused extends RuntimeException {
        private final int status;
        private final String code;

        Refused(int status, String code, String message) {
            super(message);
            this.status = status;
            this.code = code;
        }
    }
}
