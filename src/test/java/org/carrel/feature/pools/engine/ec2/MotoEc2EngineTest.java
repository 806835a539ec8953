package org.carrel.feature.pools.engine.ec2;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.carrel.support.Await;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Tag;

/// Runs the contract against moto, an independent EC2 simulator. The JVM must run in `src/test/moto/isolate`.
@LongScenario("ec2-contract")
@Timeout(240)
class MotoEc2EngineTest extends Ec2Contract {
    private static final int PORT = 5000;
    private static final String ENDPOINT = "http://127.0.0.1:" + PORT;
    private static final String LOCAL_SUBNET = "10.97.0.0/24";
    private static Optional<Process> moto = Optional.empty();

    private Ec2Client client;

    @BeforeAll
    @Timeout(240)
    static void startMoto() throws Exception {
        assertThat(NetworkInterface.networkInterfaces())
                .as("the network has no way out")
                .extracting(NetworkInterface::getName)
                .containsExactly("lo");
        assertThat(System.getenv("AWS_EC2_METADATA_DISABLED")).isEqualTo("true");
        ProcessBuilder command = new ProcessBuilder(
                System.getProperty("carrel.moto") + "/bin/python", "src/test/moto/server.py", "--port=" + PORT);
        for (String check : List.of("ENABLE_AMI", "ENABLE_KEYPAIR", "EC2_ENABLE_INSTANCE_TYPE"))
            command.environment().put("MOTO_" + check + "_VALIDATION", "true");
        command.environment().put("MOTO_EC2_LOAD_DEFAULT_AMIS", "false");
        Process process = command.redirectErrorStream(true).start();
        moto = Optional.of(process);
        Thread.ofPlatform().daemon().start(() -> process.inputReader().lines().forEach(System.out::println));
        Await.until("moto listens", Duration.ofMinutes(3), () -> {
            if (!process.isAlive()) throw new AssertionError("moto ended; see this test's log");
            try (Socket _ = new Socket("127.0.0.1", PORT)) {
                return true;
            } catch (IOException notYet) {
                return false;
            }
        });
    }

    @AfterAll
    static void stopMoto() throws InterruptedException {
        if (moto.isPresent()) moto.get().destroyForcibly().waitFor();
    }

    @Override
    Account openAccount() throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest reset = HttpRequest.newBuilder(URI.create(ENDPOINT + "/moto-api/reset"))
                    .POST(HttpRequest.BodyPublishers.noBody())
                    .build();
            assertThat(http.send(reset, HttpResponse.BodyHandlers.discarding()).statusCode())
                    .isEqualTo(200);
        }
        client = Ec2Client.builder()
                // moto loads its EC2 model during the first call.
                .httpClientBuilder(
                        new AwsHttpService().createHttpClientBuilder().socketTimeout(Duration.ofMinutes(3)))
                .region(Region.of(REGION))
                .endpointOverride(URI.create(ENDPOINT))
                .build();
        String vpc = client.createVpc(it -> it.cidrBlock(LOCAL_SUBNET)).vpc().vpcId();
        client.createKeyPair(it -> it.keyName(KEY));
        return new Account(
                ENDPOINT,
                client.registerImage(it -> it.name("first")).imageId(),
                client.registerImage(it -> it.name("second")).imageId(),
                client.createSubnet(it -> it.vpcId(vpc).cidrBlock(LOCAL_SUBNET))
                        .subnet()
                        .subnetId(),
                client.createSecurityGroup(it -> it.vpcId(vpc).groupName("pool").description("pool"))
                        .groupId());
    }

    @AfterEach
    void closeClient() {
        client.close();
    }

    @Override
    Instant providerTime() {
        return Instant.now();
    }

    @Override
    void stop(String id) {
        client.stopInstances(it -> it.instanceIds(id));
    }

    @Override
    String launchLegacyInstance(String purpose, String user) {
        String id = client.runInstances(it -> it.imageId(account.image())
                        .instanceType("t3.large")
                        .keyName(KEY)
                        .subnetId(account.subnet())
                        .minCount(1)
                        .maxCount(1))
                .instances()
                .getFirst()
                .instanceId();
        client.createTags(it -> it.resources(id)
                .tags(
                        Tag.builder().key("Purpose").value(purpose).build(),
                        Tag.builder().key("userId").value(user).build()));
        return id;
    }

    @Override
    int metadataHops(String id) {
        return client.describeInstances(it -> it.instanceIds(id))
                .reservations()
                .getFirst()
                .instances()
                .getFirst()
                .metadataOptions()
                .httpPutResponseHopLimit();
    }

    @Override
    String userData(String id) {
        String encoded = client.describeInstanceAttribute(
                        it -> it.instanceId(id).attribute("userData"))
                .userData()
                .value();
        return new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
    }
}
