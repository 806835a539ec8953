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
import org.carrel.feature.pools.model.Generation;
import org.carrel.feature.pools.model.PoolEvent.Launched;
import org.carrel.feature.pools.model.PoolEvent.Refusal;
import org.carrel.feature.pools.model.PoolEvent.Refused;
import org.carrel.feature.pools.model.Rental;
import org.carrel.feature.pools.model.RentedMachine.Notes;
import org.carrel.feature.pools.model.RentedMachine.Standing;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineEngine.Found;
import org.carrel.support.ChildJvm;
import org.carrel.support.TestClock;
import org.carrel.support.ec2.FakeEc2;
import org.carrel.support.ec2.FakeEc2.Trouble;
import org.carrel.support.ec2.FakeInstance;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a pool relies on of its engine, with AWS's own client against `FakeEc2`.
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

    private static Rental rental(String pool, String image, boolean inherits, String endpoint) {
        return new Rental(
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
    void one_token_is_one_machine_for_one_user() throws Exception {
        SlotToken one = token("lab", 1);
        for (int i = 0; i < 2; i++)
            assertThat(engine.launch(one, ADA, time.instant())).isEqualTo(new Launched(one, Standing.RUNNING));
        assertThat(engine.launch(one, BEN, time.instant())).isEqualTo(new Refused(one, Refusal.OTHERWISE));
        assertThat(ec2.instances()).hasSize(1);
        assertThat(engine.list())
                .singleElement()
                .satisfies(found -> assertThat(found.machine().notes()).isEqualTo(new Notes(false, ADA)));
    }

    @Test
    void the_token_of_a_machine_that_ended_tells_so() throws Exception {
        SlotToken one = token("lab", 1);
        engine.launch(one, ADA, time.instant());
        engine.terminate(one);
        assertThat(engine.launch(one, ADA, time.instant())).isEqualTo(new Launched(one, Standing.ENDED));
    }

    /// Source: AWS answers so for a token that was refused for want of capacity before, as others have met.
    @Test
    void what_was_refused_for_want_of_capacity_is_to_be_had_for_the_same_user_only() {
        SlotToken one = token("lab", 1);
        ec2.trouble(Trouble.SOLD_OUT);
        engine.launch(one, ADA, time.instant());
        ec2.trouble(Trouble.NONE);
        assertThat(engine.launch(one, BEN, time.instant())).isEqualTo(new Refused(one, Refusal.OTHERWISE));
        assertThat(engine.launch(one, ADA, time.instant())).isEqualTo(new Launched(one, Standing.RUNNING));
    }

    @Test
    void a_container_on_a_machine_reaches_its_role_where_the_older_service_s_did() {
        engine.launch(token("lab", 1), ADA, time.instant());
        try (Ec2Engine imported =
                new Ec2Engine(rental("old", "ami-1", true, ec2.endpoint().toString()), time)) {
            imported.launch(token("old", 1), ADA, time.instant());
        }
        assertThat(ec2.instances()).extracting(FakeInstance::metadataHops).containsExactly(1, 2);
    }

    /// Lists with each of the profiles that are named behind the engine's address.
    static final class Listing {
        static void main(String[] words) {
            // that of the program, which doesn't know the jars of EC2
            Thread.currentThread().setContextClassLoader(ClassLoader.getPlatformClassLoader());
            for (String profile : List.of(words).subList(1, words.length)) {
                System.setProperty("aws.profile", profile);
                try (Ec2Engine engine =
                        new Ec2Engine(rental("lab", "ami-1", false, words[0]), InstantSource.system())) {
                    System.out.println(engine.list());
                } catch (IOException refused) {
                    System.out.println(refused.getMessage());
                }
            }
        }
    }

    @Test
    @Tag("slow")
    void a_profile_may_name_a_role_and_is_told_what_it_lacks() throws Exception {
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
        List<String> said = process.inputReader().lines().toList();
        assertThat(said).hasSize(4).noneMatch(line -> line.contains("Provider"));
        assertThat(said.getFirst()).isEqualTo("[]");
        assertThat(ec2.calls()).containsExactly("AssumeRole", "DescribeInstances");
        assertThat(said.get(1)).contains("'nobody'");
        assertThat(said.get(2)).contains("uses single sign-on (sso)");
        assertThat(said.get(3)).contains("attach an IAM role to this machine");
    }

    @Test
    void a_call_that_was_decided_long_ago_takes_no_place() {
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
    void every_refusal_has_its_meaning() throws Exception {
        SlotToken one = token("lab", 1);
        Map<Trouble, Refusal> meanings = Map.of(
                Trouble.THROTTLES, Refusal.THROTTLED,
                Trouble.SOLD_OUT, Refusal.CAPACITY,
                Trouble.ANSWER_LOST, Refusal.UNANSWERED);
        for (Trouble trouble : List.of(Trouble.THROTTLES, Trouble.SOLD_OUT, Trouble.ANSWER_LOST)) {
            ec2.trouble(trouble);
            assertThat(engine.launch(one, ADA, time.instant())).isEqualTo(new Refused(one, meanings.get(trouble)));
        }
        ec2.trouble(Trouble.NONE);
        assertThat(engine.launch(one, ADA, time.instant())).isEqualTo(new Launched(one, Standing.RUNNING));
        assertThat(ec2.instances()).hasSize(1);
        try (Ec2Engine wrong = engine("lab", "nonsense")) {
            SlotToken two = token("lab", 2);
            assertThat(wrong.launch(two, ADA, time.instant())).isEqualTo(new Refused(two, Refusal.IMPOSSIBLE));
        }
    }

    @Test
    void what_is_written_on_a_machine_is_read_again() throws Exception {
        SlotToken one = token("lab", 1);
        engine.launch(one, Optional.empty(), time.instant());
        Instant ready = time.instant();
        engine.note(one, new Notes(true, ADA), ready);
        engine.list();
        time.advance(Duration.ofMinutes(5));
        engine.note(one, new Notes(true, BEN), time.instant());
        engine.used(one, time.instant());
        Found found = engine.list().getFirst();
        assertThat(found.machine().notes()).isEqualTo(new Notes(true, BEN));
        assertThat(found.ready()).contains(ready);
        assertThat(found.used()).contains(time.instant());
        assertThat(found.rented().tags()).containsOnlyKeys("Name", "Purpose", "userId");

        engine.terminate(one);
        Found ended = engine.list().getFirst();
        assertThat(ended.machine().standing()).isEqualTo(Standing.ENDED);
        assertThat(ended.machine().until()).contains(time.instant());
        assertThat(ended.web()).isEmpty();
    }

    @Test
    void a_machine_that_was_launched_with_another_image_is_known_and_one_that_does_not_say_is_current()
            throws Exception {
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
            time.advance(Duration.ofMinutes(11)); // its tags are gone
            assertThat(next.list())
                    .extracting(found -> found.machine().isOutdated())
                    .containsExactly(false);
        }
    }

    @Test
    void no_list_leads_a_gateway_to_its_own_machine_or_to_the_engine_s_secrets() {
        Optional<String> aws = Optional.empty();
        for (String address : List.of("127.0.0.1", "::1", "169.254.169.254", "fe80::1", "0.0.0.0", "224.0.0.1"))
            assertThat(Ec2Engine.isPlausible(InetAddress.ofLiteral(address), aws))
                    .as(address)
                    .isFalse();
        assertThat(Ec2Engine.isPlausible(InetAddress.ofLiteral("10.0.3.7"), aws))
                .isTrue();
    }
}
