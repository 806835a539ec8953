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
import org.carrel.domain.machine.SlotToken;
import org.carrel.feature.pools.model.PoolEvent.Launched;
import org.carrel.feature.pools.model.PoolEvent.Refusal;
import org.carrel.feature.pools.model.PoolEvent.Refused;
import org.carrel.feature.pools.model.RentedMachine.Notes;
import org.carrel.feature.pools.model.RentedMachine.Status;
import org.carrel.support.ChildJvm;
import org.carrel.support.ec2.FakeEc2;
import org.carrel.support.ec2.FakeEc2.Fault;
import org.carrel.support.ec2.FakeInstance;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the contract against `FakeEc2`, and tests what moto does not model: repeated tokens, faults and time.
class Ec2EngineTest extends Ec2Contract {
    @TempDir
    private Path directory;

    private FakeEc2 ec2;

    @Override
    Account openAccount() throws IOException {
        ec2 = new FakeEc2(time);
        return account(ec2.endpoint().toString());
    }

    private static Account account(String endpoint) {
        return new Account(endpoint, "ami-1", "ami-2", "subnet-1", "sg-1");
    }

    @AfterEach
    void close() {
        ec2.close();
    }

    @Override
    Instant providerTime() {
        return time.instant();
    }

    @Override
    void stop(String id) {
        instance(id).switchOff();
    }

    @Override
    String launchLegacyInstance(String purpose, String user) {
        return ec2.launchLegacyInstance(purpose, user).id();
    }

    @Override
    int metadataHops(String id) {
        return instance(id).metadataHops();
    }

    @Override
    String userData(String id) {
        return instance(id).userData();
    }

    private FakeInstance instance(String id) {
        return ec2.instances().stream()
                .filter(it -> it.id().equals(id))
                .findAny()
                .orElseThrow();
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
        assertThat(engine.list().getFirst().web()).isEmpty();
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

    /// Lists the instances with each AWS profile. The arguments are the endpoint followed by the profile names.
    static final class Listing {
        static void main(String[] arguments) {
            // Imitate Carrel's context class loader, which cannot see the EC2 JARs.
            Thread.currentThread().setContextClassLoader(ClassLoader.getPlatformClassLoader());
            for (String profile : List.of(arguments).subList(1, arguments.length)) {
                System.setProperty("aws.profile", profile);
                try (Ec2Engine engine = new Ec2Engine(
                        account(arguments[0]).template("lab", "ami-1", false, false), InstantSource.system())) {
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
    }

    @Test
    void an_instance_that_has_lost_its_tags_is_not_outdated() throws Exception {
        SlotToken one = token("lab", 1);
        engine.launch(one, ADA, time.instant());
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
