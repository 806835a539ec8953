package org.carrel.feature.pools.engine.ec2;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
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
import org.carrel.feature.pools.model.Generation;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.PoolEvent.Refusal;
import org.carrel.feature.pools.model.Rental;
import org.carrel.feature.pools.model.RentedMachine;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineEngine;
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

/// Amazon EC2. A machine is found by its client token, which nobody can change, and never by its tags.
///
/// Credentials come from where AWS's own programs look: environment, `~/.aws`, the role of the machine this runs on.
/// Loaded only where a pool is configured: see `Engines`.
public final class Ec2Engine implements MachineEngine {
    private static final Logger log = LoggerFactory.getLogger(Ec2Engine.class);
    /// of one call, from the first byte to the last
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final int PAGE = 1000;
    /// 1000 machines, and all that ended within the last hour
    private static final int PAGES_MOST = 20;
    /// From a container on the machine it is one more than from the machine itself. Source: EC2 user guide, "Configure
    /// the Instance Metadata Service options"
    private static final int HOPS_TO_CONTAINERS = 2;

    private final Rental rental;
    private final Ec2Client client;
    private final ThreadLocal<Instant> signedAt = new ThreadLocal<>();
    private final Map<SlotToken, String> ids = new ConcurrentHashMap<>();
    private final Ec2Listing ec2Listing;

    public Ec2Engine(Rental rental, InstantSource time) {
        this.rental = rental;
        this.ec2Listing = new Ec2Listing(rental, time);
        AwsHttpService.install();
        Ec2ClientBuilder builder = Ec2Client.builder()
                .httpClientBuilder(new AwsHttpService()
                        .createHttpClientBuilder()
                        .connectionTimeout(Duration.ofSeconds(5))
                        .socketTimeout(PATIENCE))
                .authSchemeProvider(this::signing)
                .overrideConfiguration(it -> it.apiCallTimeout(PATIENCE).retryStrategy(AwsRetryStrategy.doNotRetry()));
        if (!rental.region().isEmpty()) builder.region(Region.of(rental.region()));
        rental.endpoint().map(URI::create).ifPresent(builder::endpointOverride);
        this.client = builder.build();
    }

    /// A launch is signed with the time at which it was decided: the engine refuses it some minutes later,
    /// wherever it lay meanwhile.
    private List<AuthSchemeOption> signing(Ec2AuthSchemeParams asked) {
        List<AuthSchemeOption> usual = Ec2AuthSchemeProvider.defaultProvider().resolveAuthScheme(asked);
        Instant decided = signedAt.get();
        if (decided == null) return usual;
        Clock then = Clock.fixed(decided, ZoneOffset.UTC);
        return usual.stream()
                .map(option -> option.toBuilder()
                        .putSignerProperty(HttpSigner.SIGNING_CLOCK, then)
                        .build())
                .toList();
    }

    @Override
    public List<Found> list() throws IOException {
        List<Found> found = new ArrayList<>();
        for (Instance instance : describe(filter("client-token", "carrel-" + rental.pool() + "-*")))
            // the filter's star also finds the pool `lab-2` for `lab`
            token(instance)
                    .filter(it -> it.pool().equals(rental.pool()))
                    .ifPresent(token -> found.add(known(token, instance)));
        forgetBut(found, false);
        return found;
    }

    @Override
    public List<Found> inherited() throws IOException {
        if (!rental.inherits()) return List.of();
        List<Found> found = new ArrayList<>();
        List<Instance> older = describe(
                filter("tag:" + Ec2Listing.PURPOSE, rental.purpose()),
                filter("tag-key", Ec2Listing.USER),
                filter("instance-state-name", "pending", "running"));
        for (Instance instance : older) {
            if (token(instance).isPresent()) continue;
            Found machine = known(inheritedToken(instance.instanceId()), instance);
            if (machine.machine().notes().holder().isPresent()) found.add(machine);
        }
        forgetBut(found, true);
        return found;
    }

    private static Optional<SlotToken> token(Instance instance) {
        return Optional.ofNullable(instance.clientToken()).flatMap(SlotToken::parse);
    }

    /// The same for the same machine. Its round was in 1970, so no launch ever has it; its number is above those of
    /// all slots.
    private SlotToken inheritedToken(String id) {
        Generation number = new Generation(0, (id.hashCode() & 0x7ffffffe | 1 << 10) + 1);
        return new SlotToken(rental.pool(), SlotToken.SLOTS_MOST, number);
    }

    private Found known(SlotToken token, Instance instance) {
        ids.put(token, instance.instanceId());
        return ec2Listing.of(token, instance);
    }

    /// What isn't listed any more is forgotten, of those that are inherited or of the others.
    private void forgetBut(List<Found> listed, boolean inherited) {
        Set<SlotToken> known =
                listed.stream().map(found -> found.machine().token()).collect(Collectors.toSet());
        Predicate<SlotToken> isOver = token -> (token.generation().round() == 0) == inherited && !known.contains(token);
        ids.keySet().removeIf(isOver);
        ec2Listing.forget(isOver);
    }

    private static Filter filter(String name, String... values) {
        return Filter.builder().name(name).values(values).build();
    }

    private List<Instance> describe(Filter... filters) throws IOException {
        DescribeInstancesRequest.Builder asked =
                DescribeInstancesRequest.builder().maxResults(PAGE).filters(filters);
        List<Instance> instances = new ArrayList<>();
        try {
            for (int page = 0; page < PAGES_MOST; page++) {
                DescribeInstancesResponse answer = client.describeInstances(asked.build());
                answer.reservations().forEach(reservation -> instances.addAll(reservation.instances()));
                String next = answer.nextToken();
                if (next == null || next.isEmpty()) return instances;
                asked.nextToken(next);
            }
        } catch (SdkException failed) {
            throw new IOException(Ec2Errors.words(failed), failed);
        }
        throw new IOException("EC2 lists more than " + PAGES_MOST * PAGE + " instances for the pool " + rental.pool());
    }

    @Override
    public PoolEvent launch(SlotToken token, Optional<UserId> bound, Instant decided) {
        signedAt.set(decided);
        try {
            Instance instance =
                    client.runInstances(request(token, bound)).instances().getFirst();
            ids.put(token, instance.instanceId());
            RentedMachine.Standing standing = Ec2Listing.standing(instance);
            log.info(
                    "machine launched pool={} slot={} id={} token={} standing={}",
                    rental.pool(),
                    token.slot(),
                    instance.instanceId(),
                    token,
                    standing);
            return new PoolEvent.Launched(token, standing);
        } catch (SdkException failed) {
            if (Ec2Errors.isOver(failed)) return new PoolEvent.Launched(token, RentedMachine.Standing.ENDED);
            return refused("launch", token, failed);
        } finally {
            signedAt.remove();
        }
    }

    private PoolEvent.Refused refused(String what, SlotToken token, SdkException failed) {
        Refusal why = Ec2Errors.of(failed);
        log.warn(
                "EC2 request failed pool={} call={} token={} as={} cause=\"{}\"",
                rental.pool(),
                what,
                token,
                why,
                Ec2Errors.words(failed));
        return new PoolEvent.Refused(token, why);
    }

    private RunInstancesRequest request(SlotToken token, Optional<UserId> bound) {
        List<Tag> tags = tags(token, bound);
        RunInstancesRequest.Builder run = RunInstancesRequest.builder()
                .clientToken(token.text())
                .minCount(1)
                .maxCount(1)
                .imageId(rental.image())
                .instanceType(rental.type())
                // one that rests switches itself off, and is to be there afterwards
                .instanceInitiatedShutdownBehavior(rental.isSpot() ? ShutdownBehavior.TERMINATE : ShutdownBehavior.STOP)
                // a page that a program on the machine can be made to fetch can't carry this header
                .metadataOptions(it -> it.httpTokens(HttpTokensState.REQUIRED))
                .tagSpecifications(List.of(
                        TagSpecification.builder()
                                .resourceType(ResourceType.INSTANCE)
                                .tags(tags)
                                .build(),
                        TagSpecification.builder()
                                .resourceType(ResourceType.VOLUME)
                                .tags(tags)
                                .build()));
        // the older service's machines run R in a container, which had the machine's role
        if (rental.inherits())
            run.metadataOptions(
                    it -> it.httpTokens(HttpTokensState.REQUIRED).httpPutResponseHopLimit(HOPS_TO_CONTAINERS));
        String told = rental.userData(token, bound);
        if (!told.isEmpty()) run.userData(Base64.getEncoder().encodeToString(told.getBytes(StandardCharsets.UTF_8)));
        if (!rental.key().isEmpty()) run.keyName(rental.key());
        if (!rental.groups().isEmpty()) run.securityGroupIds(rental.groups());
        if (!rental.subnet().isEmpty()) run.subnetId(rental.subnet());
        if (!rental.profile().isEmpty()) run.iamInstanceProfile(it -> it.name(rental.profile()));
        if (rental.isSpot()) run.instanceMarketOptions(it -> it.marketType(MarketType.SPOT));
        return run.build();
    }

    /// `Purpose` and `userId` in the words of the older service, for programs that read them.
    private List<Tag> tags(SlotToken token, Optional<UserId> bound) {
        Map<String, String> tags = new TreeMap<>(rental.tags());
        tags.putIfAbsent("Name", "carrel " + rental.pool() + " " + token.slot());
        tags.put(Ec2Listing.PURPOSE, rental.purpose());
        tags.put(Ec2Listing.SETTINGS, ec2Listing.settings);
        bound.ifPresent(user -> tags.put(Ec2Listing.USER, user.forClients()));
        return tags.entrySet().stream()
                .map(entry -> tag(entry.getKey(), entry.getValue()))
                .toList();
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
    public void note(SlotToken token, RentedMachine.Notes notes, Instant now) throws IOException {
        List<Tag> tags = new ArrayList<>();
        if (notes.ready())
            tags.add(tag(Ec2Listing.READY, ec2Listing.readySince(token).orElse(Ec2Listing.text(now))));
        tags.add(tag(Ec2Listing.USER, notes.holder().map(UserId::forClients).orElse("")));
        write(token, tags);
    }

    @Override
    public void used(SlotToken token, Instant at) throws IOException {
        write(token, List.of(tag(Ec2Listing.USED, Ec2Listing.text(at))));
    }

    private void write(SlotToken token, List<Tag> tags) throws IOException {
        String id = id(token);
        call(() -> client.createTags(it -> it.resources(id).tags(tags)));
    }

    private static void call(Runnable call) throws IOException {
        try {
            call.run();
        } catch (SdkException failed) {
            throw new IOException(Ec2Errors.words(failed), failed);
        }
    }

    private String id(SlotToken token) throws IOException {
        String id = ids.get(token);
        if (id == null) throw new IOException("EC2 has not listed the instance " + token + " yet");
        return id;
    }

    /// A machine's address is believed only where it can be one: an engine somewhere else has none on this machine's
    /// own loopback, nor where machines ask for their credentials.
    static boolean isPlausible(InetAddress address, Optional<String> endpoint) {
        if (address.isAnyLocalAddress() || address.isLinkLocalAddress() || address.isMulticastAddress()) return false;
        return !address.isLoopbackAddress()
                || endpoint.map(URI::create)
                        .map(URI::getHost)
                        .filter(host -> host.startsWith("127.") || host.equals("localhost"))
                        .isPresent();
    }

    static Optional<InetSocketAddress> at(String address, int port, Optional<String> endpoint) {
        InetAddress literal = InetAddress.ofLiteral(address);
        return isPlausible(literal, endpoint) ? Optional.of(new InetSocketAddress(literal, port)) : Optional.empty();
    }

    @Override
    public void close() {
        client.close();
    }
}
