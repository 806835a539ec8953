package org.carrel.feature.pools.engine.ec2;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.carrel.domain.machine.Generation;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineEngine;
import org.carrel.feature.pools.model.MachineTemplate;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.PoolEvent.Refusal;
import org.carrel.feature.pools.model.RentedMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.auth.spi.scheme.AuthSchemeOption;
import software.amazon.awssdk.http.auth.spi.signer.HttpSigner;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.Ec2ClientBuilder;
import software.amazon.awssdk.services.ec2.auth.scheme.Ec2AuthSchemeParams;
import software.amazon.awssdk.services.ec2.auth.scheme.Ec2AuthSchemeProvider;
import software.amazon.awssdk.services.ec2.model.DescribeInstancesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInstancesResponse;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.HttpTokensState;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ec2.model.MarketType;
import software.amazon.awssdk.services.ec2.model.ResourceType;
import software.amazon.awssdk.services.ec2.model.RunInstancesRequest;
import software.amazon.awssdk.services.ec2.model.ShutdownBehavior;
import software.amazon.awssdk.services.ec2.model.Tag;
import software.amazon.awssdk.services.ec2.model.TagSpecification;

/// Provides pool machines on Amazon EC2. A machine is identified by its immutable client token, never by its tags.
///
/// Credentials come from the standard AWS sources: the environment, `~/.aws` and the instance role. This class is
/// loaded only if a pool is configured; see `MachineEngines`.
public final class Ec2Engine implements MachineEngine {
    private static final Logger log = LoggerFactory.getLogger(Ec2Engine.class);
    /// The timeout for a complete API call.
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);
    private static final int PAGE_SIZE = 1000;
    /// The maximum number of result pages, which allows for 1000 machines plus those that terminated within the
    /// last hour.
    private static final int MAX_PAGES = 20;
    /// The hop limit that lets containers reach the EC2 metadata service. A container needs one more network hop
    /// than its host. Source: EC2 user guide, "Configure the Instance Metadata Service options".
    private static final int HOPS_TO_CONTAINERS = 2;

    private final MachineTemplate template;
    private final Ec2Client client;
    private final ThreadLocal<Instant> signedAt = new ThreadLocal<>();
    private final Map<SlotToken, String> ids = new ConcurrentHashMap<>();
    private final Ec2Listing ec2Listing;

    public Ec2Engine(MachineTemplate template, InstantSource time) {
        this.template = template;
        this.ec2Listing = new Ec2Listing(template, time);
        AwsHttpService.install();
        Ec2ClientBuilder builder = Ec2Client.builder()
                .httpClientBuilder(new AwsHttpService()
                        .createHttpClientBuilder()
                        .connectionTimeout(Duration.ofSeconds(5))
                        .socketTimeout(CALL_TIMEOUT))
                .authSchemeProvider(this::signing)
                .overrideConfiguration(
                        it -> it.apiCallTimeout(CALL_TIMEOUT).retryStrategy(AwsRetryStrategy.doNotRetry()));
        MachineTemplate.Provider provider = template.provider();
        if (!provider.region().isEmpty()) builder.region(Region.of(provider.region()));
        provider.endpoint().map(URI::create).ifPresent(builder::endpointOverride);
        this.client = builder.build();
    }

    /// Dates the signature of a launch request to the time when the launch was decided. If the request arrives more
    /// than a few minutes after that time, EC2 rejects it.
    private List<AuthSchemeOption> signing(Ec2AuthSchemeParams parameters) {
        List<AuthSchemeOption> defaults =
                Ec2AuthSchemeProvider.defaultProvider().resolveAuthScheme(parameters);
        Instant decided = signedAt.get();
        if (decided == null) return defaults;
        Clock then = Clock.fixed(decided, ZoneOffset.UTC);
        return defaults.stream()
                .map(option -> option.toBuilder()
                        .putSignerProperty(HttpSigner.SIGNING_CLOCK, then)
                        .build())
                .toList();
    }

    @Override
    public List<Found> list() throws IOException {
        List<Found> found = new ArrayList<>();
        for (Instance instance : describe(filter("client-token", "carrel-" + template.pool() + "-*")))
            // The wildcard for the pool `lab` also matches the pool `lab-2`.
            token(instance)
                    .filter(it -> it.pool().equals(template.pool()))
                    .ifPresent(token -> found.add(remember(token, instance)));
        retainListed(found, false);
        return found;
    }

    @Override
    public List<Found> inherited() throws IOException {
        if (!template.inherits()) return List.of();
        List<Found> found = new ArrayList<>();
        List<Instance> older = describe(
                filter("tag:" + Ec2Listing.PURPOSE_TAG, template.purpose()),
                filter("tag-key", Ec2Listing.USER_TAG),
                filter("instance-state-name", "pending", "running"));
        for (Instance instance : older) {
            if (token(instance).isPresent()) continue;
            Found machine = remember(inheritedToken(instance.instanceId()), instance);
            if (machine.machine().notes().holder().isPresent()) found.add(machine);
        }
        retainListed(found, true);
        return found;
    }

    private static Optional<SlotToken> token(Instance instance) {
        return Optional.ofNullable(instance.clientToken()).flatMap(SlotToken::parse);
    }

    /// Derives a stable token from the ID of an instance that the legacy pool service launched. The token cannot
    /// match a Carrel launch. Its generation uses round 0, which was in 1970, and a sequence number higher than any
    /// slot reaches.
    private SlotToken inheritedToken(String id) {
        Generation number = new Generation(0, (id.hashCode() & 0x7ffffffe | 1 << 10) + 1);
        return new SlotToken(template.pool(), SlotToken.MAX_SLOTS, number);
    }

    private Found remember(SlotToken token, Instance instance) {
        ids.put(token, instance.instanceId());
        return ec2Listing.of(token, instance);
    }

    /// Removes the cached data of machines that are not in `listed`.
    /// @param inherited true to check only the legacy pool service's machines, false to check only the machines
    ///     that Carrel launched
    private void retainListed(List<Found> listed, boolean inherited) {
        Set<SlotToken> known =
                listed.stream().map(found -> found.machine().token()).collect(Collectors.toSet());
        Predicate<SlotToken> isUnlisted =
                token -> (token.generation().round() == 0) == inherited && !known.contains(token);
        ids.keySet().removeIf(isUnlisted);
        ec2Listing.forget(isUnlisted);
    }

    private static Filter filter(String name, String... values) {
        return Filter.builder().name(name).values(values).build();
    }

    private List<Instance> describe(Filter... filters) throws IOException {
        DescribeInstancesRequest.Builder request =
                DescribeInstancesRequest.builder().maxResults(PAGE_SIZE).filters(filters);
        List<Instance> instances = new ArrayList<>();
        try {
            for (int page = 0; page < MAX_PAGES; page++) {
                DescribeInstancesResponse response = client.describeInstances(request.build());
                response.reservations().forEach(reservation -> instances.addAll(reservation.instances()));
                String next = response.nextToken();
                if (next == null || next.isEmpty()) return instances;
                request.nextToken(next);
            }
        } catch (SdkException failed) {
            throw new IOException(Ec2Errors.describe(failed), failed);
        }
        throw new IOException(
                "EC2 lists more than " + MAX_PAGES * PAGE_SIZE + " instances for the pool " + template.pool());
    }

    @Override
    public PoolEvent launch(SlotToken token, Optional<UserId> bound, Instant decided) {
        signedAt.set(decided);
        try {
            Instance instance =
                    client.runInstances(request(token, bound)).instances().getFirst();
            ids.put(token, instance.instanceId());
            RentedMachine.Status status = Ec2Listing.status(instance);
            log.info(
                    "machine launched pool={} slot={} id={} token={} standing={}",
                    template.pool(),
                    token.slot(),
                    instance.instanceId(),
                    token,
                    status);
            return new PoolEvent.Launched(token, status);
        } catch (SdkException failed) {
            if (Ec2Errors.isTerminated(failed)) return new PoolEvent.Launched(token, RentedMachine.Status.ENDED);
            return refused("launch", token, failed);
        } finally {
            signedAt.remove();
        }
    }

    private PoolEvent.Refused refused(String operation, SlotToken token, SdkException failed) {
        Refusal reason = Ec2Errors.classify(failed);
        log.warn(
                "EC2 request failed pool={} call={} token={} as={} cause=\"{}\"",
                template.pool(),
                operation,
                token,
                reason,
                Ec2Errors.describe(failed));
        return new PoolEvent.Refused(token, reason);
    }

    private RunInstancesRequest request(SlotToken token, Optional<UserId> bound) {
        List<Tag> tags = tags(token, bound);
        RunInstancesRequest.Builder run = RunInstancesRequest.builder()
                .clientToken(token.text())
                .minCount(1)
                .maxCount(1)
                .imageId(template.instance().image())
                .instanceType(template.instance().type())
                // A surplus machine shuts itself down, and must still exist afterward.
                .instanceInitiatedShutdownBehavior(
                        template.instance().isSpot() ? ShutdownBehavior.TERMINATE : ShutdownBehavior.STOP)
                // Require IMDSv2, because a forged request (SSRF) cannot include its token header.
                .metadataOptions(it -> it.httpTokens(HttpTokensState.REQUIRED))
                .tagSpecifications(tagged(ResourceType.INSTANCE, tags), tagged(ResourceType.VOLUME, tags));
        // The legacy service's machines run R in a container that has access to the instance role.
        if (template.inherits())
            run.metadataOptions(
                    it -> it.httpTokens(HttpTokensState.REQUIRED).httpPutResponseHopLimit(HOPS_TO_CONTAINERS));
        String userData = template.userData(token, bound);
        if (!userData.isEmpty())
            run.userData(Base64.getEncoder().encodeToString(userData.getBytes(StandardCharsets.UTF_8)));
        MachineTemplate.Access access = template.access();
        if (!access.key().isEmpty()) run.keyName(access.key());
        if (!access.groups().isEmpty()) run.securityGroupIds(access.groups());
        if (!access.subnet().isEmpty()) run.subnetId(access.subnet());
        if (!access.profile().isEmpty()) run.iamInstanceProfile(it -> it.name(access.profile()));
        if (template.instance().isSpot()) run.instanceMarketOptions(it -> it.marketType(MarketType.SPOT));
        return run.build();
    }

    /// Builds the tags for a launch. `Purpose` and `userId` match the legacy service's tags, which other programs
    /// read.
    private List<Tag> tags(SlotToken token, Optional<UserId> bound) {
        Map<String, String> tags = new TreeMap<>(template.tags());
        tags.putIfAbsent("Name", "carrel " + template.pool() + " " + token.slot());
        tags.put(Ec2Listing.PURPOSE_TAG, template.purpose());
        tags.put(Ec2Listing.SETTINGS_TAG, ec2Listing.fingerprint);
        bound.ifPresent(user -> tags.put(Ec2Listing.USER_TAG, user.externalName()));
        return tags.entrySet().stream()
                .map(entry -> tag(entry.getKey(), entry.getValue()))
                .toList();
    }

    private static TagSpecification tagged(ResourceType type, List<Tag> tags) {
        return TagSpecification.builder().resourceType(type).tags(tags).build();
    }

    private static Tag tag(String key, String value) {
        return Tag.builder().key(key).value(value).build();
    }

    @Override
    public Optional<PoolEvent.Refused> start(SlotToken token) {
        try {
            String id = id(token);
            client.startInstances(it -> it.instanceIds(id));
            return Optional.empty();
        } catch (SdkException failed) {
            return Optional.of(refused("start", token, failed));
        } catch (IOException unknown) {
            return Optional.of(new PoolEvent.Refused(token, Refusal.UNANSWERED));
        }
    }

    @Override
    public void terminate(SlotToken token) throws IOException {
        String id = id(token);
        call(() -> client.terminateInstances(it -> it.instanceIds(id)));
    }

    @Override
    public void tag(SlotToken token, RentedMachine.Notes notes, Instant now) throws IOException {
        List<Tag> tags = new ArrayList<>();
        if (notes.ready())
            tags.add(tag(Ec2Listing.READY_TAG, ec2Listing.readySince(token).orElse(Ec2Listing.text(now))));
        tags.add(tag(
                Ec2Listing.USER_TAG, notes.holder().map(UserId::externalName).orElse("")));
        write(token, tags);
    }

    @Override
    public void used(SlotToken token, Instant at) throws IOException {
        write(token, List.of(tag(Ec2Listing.USED_TAG, Ec2Listing.text(at))));
    }

    private void write(SlotToken token, List<Tag> tags) throws IOException {
        String id = id(token);
        call(() -> client.createTags(it -> it.resources(id).tags(tags)));
    }

    private static void call(Runnable call) throws IOException {
        try {
            call.run();
        } catch (SdkException failed) {
            throw new IOException(Ec2Errors.describe(failed), failed);
        }
    }

    private String id(SlotToken token) throws IOException {
        String id = ids.get(token);
        if (id == null) throw new IOException("EC2 has not listed the instance " + token + " yet");
        return id;
    }

    /// Returns whether an address could belong to an instance. Link-local addresses, which include the metadata
    /// service, are rejected. Loopback addresses are accepted only if the API endpoint is also local.
    static boolean isPlausible(InetAddress address, Optional<String> endpoint) {
        if (address.isAnyLocalAddress() || address.isLinkLocalAddress() || address.isMulticastAddress()) return false;
        return !address.isLoopbackAddress()
                || endpoint.map(URI::create)
                        .map(URI::getHost)
                        .filter(host -> host.startsWith("127.") || host.equals("localhost"))
                        .isPresent();
    }

    @Override
    public void close() {
        client.close();
    }
}
