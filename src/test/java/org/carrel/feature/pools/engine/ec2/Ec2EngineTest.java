package org.carrel.feature.pools.engine.ec2;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.Generation;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineEngine.Found;
import org.carrel.feature.pools.model.MachineTemplate;
import org.carrel.feature.pools.model.PoolEvent.Launched;
import org.carrel.feature.pools.model.PoolEvent.Refusal;
import org.carrel.feature.pools.model.PoolEvent.Refused;
import org.carrel.feature.pools.model.RentedMachine.Notes;
import org.carrel.feature.pools.model.RentedMachine.Status;
import org.carrel.support.ChildJvm;
import org.carrel.support.TestClock;
import org.carrel.support.ec2.FakeEc2;
import org.carrel.support.ec2.FakeEc2.Fault;
import org.carrel.support.ec2.FakeInstance;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the engine behavior on which pools rely, using the real AWS client against `FakeEc2`.
class Ec2EngineTest {
    private static final Optional<UserId> ADA = Optional.of(new UserId("ada"));
    private static final Optional<UserId> BEN = Optional.of(new UserId("ben"));

    @TempDir
    private Path directory;

    private final TestClock time = new TestClock();
    private FakeEc2 ec2;
    private Ec2Engine engine;

    @BeforeEach
    void open() throws Exception {
        System.setProperty("aws.accessKeyId", "AKIATEST");
        System.setProperty("aws.secretAccessKey", "secret");
        ec2 = new FakeEc2(time);
        engine = engine("lab", "ami-1");
    }

    @AfterEach
    void close() {
        engine.close();
        ec2.close();
    }

    private Ec2Engine engine(String pool, String image) {
        return new Ec2Engine(rental(pool, image, false, ec2.endpoint().toString()), time);
    }

    private static MachineTemplate rental(String pool, String image, boolean inherits, String endpoint) {
        return new MachineTemplate(
                pool,
                "rstudio",
                "eu-west-1",
                image,
                "t3.large",
                "",
                List.of(),
                "",
                "",
                "",
                "",
                Map.of(),
                false,
                8787,
                Optional.empty(),
                inherits,
                Optional.of(endpoint));
    }

    private static SlotToken token(String pool, int slot) {
        return new SlotToken(pool, slot, new Generation(7, 1));
    }

    @Test
    void a_token_launches_only_one_instance_for_one_user() throws Exception {
        SlotToken one = token("lab", 1);
        for (int i = 0; i < 2; i++)
            assertThat(engine.launch(one, ADA, time.instant())).isEqualTo(new Launched(one, Status.RUNNING));
        assertThat(engine.launch(one, BEN, time.instant())).isEqualTo(new Refused(one, Refusal.OTHERWISE));
        assertThat(ec2.instances()).hasSize(1);
        assertThat(engine.list())
                .singleElement()
                .satisfies(found -> assertThat(found.machine().notes()).isEqualTo(new Notes(false, ADA)));
    }

    @Test
    void reusing_the_token_of_a_terminated_instance_reports_it_as_ended() throws Exception {
        SlotToken one = token("lab", 1);
        engine.launch(one, ADA, time.instant());
        engine.terminate(one);
        assertThat(engine.launch(one, ADA, time.instant())).isEqualTo(new Launched(one, Status.ENDED));
    }

    /// According to reports from other AWS users, AWS responds this way to a token that it previously rejected for
    /// lack of capacity.
    @Test
    void a_token_rejected_for_lack_of_capacity_can_be_retried_only_for_the_same_user() {
        SlotToken one = token("lab", 1);
        ec2.fault(Fault.SOLD_OUT);
        engine.launch(one, ADA, time.instant());
        ec2.fault(Fault.NONE);
        assertThat(engine.launch(one, BEN, time.instant())).isEqualTo(new Refused(one, Refusal.OTHERWISE));
        assertThat(engine.launch(one, ADA, time.instant())).isEqualTo(new Launched(one, Status.RUNNING));
    }

    @Test
    void an_imported_pool_allows_two_metadata_hops_so_that_containers_can_use_the_role() {
        engine.launch(token("lab", 1), ADA, time.instant());
        try (Ec2Engine imported =
                new Ec2Engine(rental("old", "ami-1", true, ec2.endpoint().toString()), time)) {
            imported.launch(token("old", 1), ADA, time.instant());
        }
        assertThat(ec2.instances()).extracting(FakeInstance::metadataHops).containsExactly(1, 2);
    }

    /// Lists the instances with each AWS profile. The arguments are the endpoint followed by the profile names.
    static final class Listing {
        static void main(String[] arguments) {
            // Imitate Carrel's context class loader, which cannot see the EC2 JARs.
            Thread.currentThread().setContextClassLoader(ClassLoader.getPlatformClassLoader());
            for (String profile : List.of(arguments).subList(1, arguments.length)) {
                System.setProperty("aws.profile", profile);
                try (Ec2Engine engine =
                        new Ec2Engine(rental("lab", "ami-1", false, arguments[0]), InstantSource.system())) {
                    System.out.println(engine.list());
                } catch (IOException refused) {
                    System.out.println(refused.getMessage());
                }
            }
        }
    }

    @Test
    @Tag("slow")
    void a_profile_can_assume_a_role_and_unusable_profiles_get_a_clear_error() throws Exception {
        String endpoint = ec2.endpoint().toString();
        Path profiles = Files.writeString(directory.resolve("config"), """
                [profile keys]
                aws_access_key_id = a
                aws_secret_access_key = b
                [profile role]
                region = eu-west-1
                role_arn = arn:aws:iam::1:role/carrel
                source_profile = keys
                [profile loose]
                role_arn = arn:aws:iam::1:role/carrel
                source_profile = nobody
                [profile person]
                sso_account_id = 1
                sso_role_name = r
                sso_session = s
                """);
        Map<String, String> environment = Map.of(
                "AWS_CONFIG_FILE",
                profiles.toString(),
                "AWS_SHARED_CREDENTIALS_FILE",
                directory.resolve("none").toString(),
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "AWS_ENDPOINT_URL_STS",
                endpoint);
        Process process = ChildJvm.start(Listing.class, environment, endpoint, "role", "loose", "person", "none");
        List<String> output = process.inputReader().lines().toList();
        assertThat(output).hasSize(4).noneMatch(line -> line.contains("Provider"));
        assertThat(output.getFirst()).isEqualTo("[]");
        assertThat(ec2.calls()).containsExactly("AssumeRole", "DescribeInstances");
        assertThat(output.get(1)).contains("'nobody'");
        assertThat(output.get(2)).contains("uses single sign-on (sso)");
        assertThat(output.get(3)).contains("attach an IAM role to this machine");
    }

    @Test
    void a_stale_launch_request_creates_no_instance() {
        SlotToken one = token("lab", 1);
        Instant decided = time.instant();
        time.advance(Duration.ofMinutes(6));
        assertThat(engine.launch(one, ADA, decided)).isEqualTo(new Refused(one, Refusal.UNANSWERED));
        assertThat(ec2.instances()).isEmpty();
    }

    @Test
    void each_pool_finds_its_own_machines() throws Exception {
        try (Ec2Engine other = engine("lab-2", "ami-1")) {
            engine.launch(token("lab", 1), ADA, time.instant());
            other.launch(token("lab-2", 1), ADA, time.instant());
            assertThat(engine.list())
                    .extracting(found -> found.machine().token())
                    .containsExactly(token("lab", 1));
            assertThat(other.list())
                    .extracting(found -> found.machine().token())
                    .containsExactly(token("lab-2", 1));
        }
    }

    @Test
    void maps_each_aws_error_to_a_refusal_reason() throws Exception {
        SlotToken one = token("lab", 1);
        Map<Fault, Refusal> meanings = Map.of(
                Fault.THROTTLES, Refusal.THROTTLED,
                Fault.SOLD_OUT, Refusal.CAPACITY,
                Fault.ANSWER_LOST, Refusal.UNANSWERED);
        for (Fault fault : List.of(Fault.THROTTLES, Fault.SOLD_OUT, Fault.ANSWER_LOST)) {
            ec2.fault(fault);
            assertThat(engine.launch(one, ADA, time.instant())).isEqualTo(new Refused(one, meanings.get(fault)));
        }
        ec2.fault(Fault.NONE);
        assertThat(engine.launch(one, ADA, time.instant())).isEqualTo(new Launched(one, Status.RUNNING));
        assertThat(ec2.instances()).hasSize(1);
        try (Ec2Engine wrong = engine("lab", "nonsense")) {
            SlotToken two = token("lab", 2);
            assertThat(wrong.launch(two, ADA, time.instant())).isEqualTo(new Refused(two, Refusal.IMPOSSIBLE));
        }
    }

    @Test
    void reads_back_the_notes_stored_on_an_instance() throws Exception {
        SlotToken one = token("lab", 1);
        engine.launch(one, Optional.empty(), time.instant());
        Instant ready = time.instant();
        engine.tag(one, new Notes(true, ADA), ready);
        engine.list();
        time.advance(Duration.ofMinutes(5));
        engine.tag(one, new Notes(true, BEN), time.instant());
        engine.used(one, time.instant());
        Found found = engine.list().getFirst();
        assertThat(found.machine().notes()).isEqualTo(new Notes(true, BEN));
        assertThat(found.ready()).contains(ready);
        assertThat(found.used()).contains(time.instant());
        assertThat(found.rented().tags()).containsOnlyKeys("Name", "Purpose", "userId");

        engine.terminate(one);
        Found ended = engine.list().getFirst();
        assertThat(ended.machine().standing()).isEqualTo(Status.ENDED);
        assertThat(ended.machine().until()).contains(time.instant());
        assertThat(ended.web()).isEmpty();
    }

    @Test
    void an_instance_with_another_image_is_outdated_and_one_without_tags_is_not() throws Exception {
        SlotToken one = token("lab", 1);
        engine.launch(one, ADA, time.instant());
        assertThat(engine.list())
                .extracting(found -> found.machine().isOutdated())
                .containsExactly(false);
        try (Ec2Engine next = engine("lab", "ami-2")) {
            assertThat(next.list())
                    .extracting(found -> found.machine().isOutdated())
                    .containsExactly(true);
            next.terminate(one);
            time.advance(Duration.ofMinutes(11)); // The instance's tags have disappeared by now.
            assertThat(next.list())
                    .extracting(found -> found.machine().isOutdated())
                    .containsExactly(false);
        }
    }

    @Test
    void rejects_loopback_link_local_and_other_special_instance_addresses() {
        Optional<String> aws = Optional.empty();
        for (String address : List.of("127.0.0.1", "::1", "169.254.169.254", "fe80::1", "0.0.0.0", "224.0.0.1"))
            assertThat(Ec2Engine.isPlausible(InetAddress.ofLiteral(address), aws))
                    .as(address)
                    .isFalse();
        assertThat(Ec2Engine.isPlausible(InetAddress.ofLiteral("10.0.3.7"), aws))
                .isTrue();
    }
}
