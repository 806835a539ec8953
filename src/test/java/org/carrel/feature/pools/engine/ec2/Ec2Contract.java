package org.carrel.feature.pools.engine.ec2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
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
import org.carrel.feature.pools.model.RentedMachine;
import org.carrel.feature.pools.model.RentedMachine.Notes;
import org.carrel.feature.pools.model.RentedMachine.Status;
import org.carrel.support.Await;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The engine behavior on which pools rely. It runs with the real AWS client, against `FakeEc2` and against moto.
abstract class Ec2Contract {
    static final Optional<UserId> ADA = Optional.of(new UserId("ada"));
    static final Optional<UserId> BEN = Optional.of(new UserId("ben"));
    static final String REGION = "eu-west-1";
    static final String KEY = "admins";
    private static final SlotToken ONE = token("lab", 1);

    /// The resources that an administrator creates before configuring a pool.
    record Account(String endpoint, String image, String newerImage, String subnet, String group) {
        MachineTemplate template(String pool, String imageId, boolean isSpot, boolean inherits) {
            return new MachineTemplate(
                    pool,
                    "rstudio",
                    new MachineTemplate.Provider(REGION, Optional.of(endpoint)),
                    new MachineTemplate.Instance(imageId, "t3.large", isSpot),
                    new MachineTemplate.Access(KEY, List.of(group), "", subnet),
                    "#!/bin/sh\necho café {slot}",
                    "",
                    Map.of("Team", "R&D <été>"),
                    new MachineTemplate.Ports(8787, Optional.of(8788)),
                    inherits);
        }
    }

    final TestClock time = new TestClock();
    Account account;
    Ec2Engine engine;

    /// Returns an account that has no instances.
    abstract Account openAccount() throws Exception;

    abstract Instant providerTime();

    abstract void stop(String id);

    /// @return the instance ID
    abstract String launchLegacyInstance(String purpose, String user);

    abstract int metadataHops(String id);

    abstract String userData(String id);

    @BeforeEach
    void openEngine() throws Exception {
        System.setProperty("aws.accessKeyId", "AKIATEST");
        System.setProperty("aws.secretAccessKey", "secret");
        account = openAccount();
        engine = engine("lab", account.image());
    }

    @AfterEach
    void closeEngine() {
        engine.close();
    }

    @Test
    void a_launched_instance_has_its_settings_and_an_address() throws Exception {
        Instant before = providerTime().truncatedTo(ChronoUnit.SECONDS);
        Found found = launch(engine, ONE);
        assertThat(found.machine().notes()).isEqualTo(new Notes(false, ADA));
        assertThat(found.rented().type()).isEqualTo("t3.large");
        assertThat(found.rented().key()).contains(KEY);
        assertThat(found.rented().began()).isBetween(before, providerTime());
        assertThat(found.rented().tags()).containsEntry("Team", "R&D <été>");
        assertThat(userData(found.rented().id())).isEqualTo("#!/bin/sh\necho café 1\n# for ada\n");
        InetAddress address = found.web().orElseThrow().getAddress();
        assertThat(found.agent()).contains(new InetSocketAddress(address, 8788));
        assertThatCode(() -> new ServerSocket(0, 1, address).close())
                .as("the address belongs to the test")
                .doesNotThrowAnyException();
    }

    @Test
    void each_pool_finds_its_own_machines() throws Exception {
        try (Ec2Engine other = engine("lab-2", account.image())) {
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
    void reads_back_the_notes_stored_on_an_instance() throws Exception {
        engine.launch(ONE, Optional.empty(), time.instant());
        Instant ready = time.instant();
        engine.tag(ONE, new Notes(true, ADA), ready);
        engine.list();
        time.advance(Duration.ofMinutes(5));
        engine.tag(ONE, new Notes(true, BEN), time.instant());
        engine.used(ONE, time.instant());
        Found found = engine.list().getFirst();
        assertThat(found.machine().notes()).isEqualTo(new Notes(true, BEN));
        assertThat(found.ready()).contains(ready);
        assertThat(found.used()).contains(time.instant());
        assertThat(found.rented().tags()).containsOnlyKeys("Name", "Purpose", "Team", "userId");
    }

    @Test
    void an_instance_can_lose_its_user() throws Exception {
        launch(engine, ONE);
        Notes free = new Notes(true, Optional.empty());
        engine.tag(ONE, free, time.instant());
        assertThat(listed().notes()).isEqualTo(free);
    }

    @Test
    void a_stopped_instance_starts_again() throws Exception {
        stop(launch(engine, ONE).rented().id());
        Await.until("the instance has stopped", () -> listed().standing() == Status.STOPPED);
        assertThat(listed().until()).isPresent();
        assertThat(engine.start(ONE)).isEmpty();
        assertThat(listed().standing()).isEqualTo(Status.RUNNING);
        assertThat(listed().until()).isEmpty();
    }

    @Test
    void a_terminated_instance_is_listed_with_the_time_of_its_end() throws Exception {
        launch(engine, ONE);
        Instant before = providerTime().truncatedTo(ChronoUnit.SECONDS);
        for (int i = 0; i < 2; i++) engine.terminate(ONE);
        Instant after = providerTime();
        time.advance(Duration.ofMinutes(1));
        assertThat(listed().standing()).isEqualTo(Status.ENDED);
        assertThat(listed().until().orElseThrow()).isBetween(before, after);
    }

    @Test
    void another_manager_finds_an_outdated_instance_and_terminates_it() throws Exception {
        assertThat(launch(engine, ONE).machine().isOutdated()).isFalse();
        try (Ec2Engine next = engine("lab", account.newerImage())) {
            assertThat(next.list().getFirst().machine().isOutdated()).isTrue();
            next.terminate(ONE);
        }
        assertThat(listed().standing()).isEqualTo(Status.ENDED);
    }

    @Test
    void launches_a_spot_instance() throws Exception {
        try (Ec2Engine spot = new Ec2Engine(account.template("lab", account.image(), true, false), time)) {
            assertThat(launch(spot, ONE).machine().token()).isEqualTo(ONE);
        }
    }

    @Test
    void a_wrong_image_is_refused_for_good() throws Exception {
        try (Ec2Engine wrong = engine("lab", "nonsense")) {
            assertThat(wrong.launch(ONE, ADA, time.instant())).isEqualTo(new Refused(ONE, Refusal.IMPOSSIBLE));
        }
        assertThat(engine.list()).isEmpty();
    }

    @Test
    void an_imported_pool_allows_two_metadata_hops_so_that_containers_can_use_the_role() throws Exception {
        assertThat(metadataHops(launch(engine, ONE).rented().id())).isEqualTo(1);
        try (Ec2Engine imported = importedEngine()) {
            assertThat(metadataHops(launch(imported, token("old", 1)).rented().id()))
                    .isEqualTo(2);
        }
    }

    @Test
    void an_imported_pool_inherits_only_the_running_legacy_instances_of_its_purpose() throws Exception {
        String legacy = launchLegacyInstance("rstudio", "ben");
        launchLegacyInstance("database", "ben");
        try (Ec2Engine imported = importedEngine()) {
            launch(imported, token("old", 1));
            List<Found> inherited = imported.inherited();
            assertThat(inherited).extracting(found -> found.rented().id()).containsExactly(legacy);
            imported.terminate(inherited.getFirst().machine().token());
            assertThat(imported.inherited()).isEmpty();
        }
    }

    Ec2Engine engine(String pool, String image) {
        return new Ec2Engine(account.template(pool, image, false, false), time);
    }

    static SlotToken token(String pool, int slot) {
        return new SlotToken(pool, slot, new Generation(7, 1));
    }

    private Ec2Engine importedEngine() {
        return new Ec2Engine(account.template("old", account.image(), false, true), time);
    }

    private Found launch(Ec2Engine pool, SlotToken token) throws IOException {
        assertThat(pool.launch(token, ADA, time.instant())).isEqualTo(new Launched(token, Status.RUNNING));
        List<Found> all = pool.list();
        assertThat(all).hasSize(1);
        return all.getFirst();
    }

    private RentedMachine listed() throws IOException {
        return engine.list().getFirst().machine();
    }
}
