package org.carrel.feature.pools.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.config.SettingsFixture;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.feature.pools.model.EngineGuarantees;
import org.carrel.feature.pools.model.MachineTemplate;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.PoolRules.Binding;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PoolSettingsTest {
    @TempDir
    Path directory;

    private PoolSettings pool(String text) {
        return new SettingsFixture(directory)
                .file(text)
                .settings()
                .of(PoolSettings.SECTION)
                .getFirst();
    }

    @Test
    void a_pool_needs_an_image_and_a_type() {
        PoolSettings pool = pool("pools: {lab: {image: ami-0abc, type: t3.large}}");
        assertThat(pool.rules())
                .isEqualTo(new PoolRules(
                        "lab",
                        10,
                        0,
                        0,
                        Binding.AT_LAUNCH,
                        List.of(),
                        PoolRules.Pace.DEFAULT,
                        PoolRules.Cost.NONE,
                        IdlePolicy.DEFAULT,
                        EngineGuarantees.EC2));
        assertThat(pool.rental())
                .isEqualTo(new MachineTemplate(
                        "lab",
                        "lab",
                        new MachineTemplate.Provider("", Optional.empty()),
                        new MachineTemplate.Instance("ami-0abc", "t3.large", false),
                        MachineTemplate.Access.DEFAULT,
                        "",
                        "",
                        Map.of(),
                        new MachineTemplate.Ports(8787, Optional.empty()),
                        false));
    }

    @Test
    void reads_every_key() throws Exception {
        Files.writeString(directory.resolve("boot.sh"), "inside {token} {key}");
        PoolSettings pool = pool("""
                pools:
                  lab:
                    engine: ec2
                    purpose: rstudio
                    region: eu-west-1
                    image: ami-0abc
                    type: t3.large
                    key: lab-key
                    security-groups: [sg-1, sg-2]
                    profile: lab-profile
                    subnet: subnet-1
                    user-data: boot.sh
                    tags: {Project: x}
                    spot: true
                    web: 80
                    agent: 8786
                    inherit: true
                    endpoint: https://ec2.cloud.example
                    min-free: 2
                    max: 20
                    stopped: 1
                    idle: 1h
                    max-life: 2d
                    cost: {hour: 0.0832, month: 200}
                    calendar:
                      Statistics 1: {from: 2026-10-19T09:00, until: 2026-10-19 12:00, users: 15, weeks: 2}
                """);
        List<ExpectedUsers> calendar = List.of(19, 26).stream()
                .map(day -> LocalDateTime.of(2026, 10, day, 9, 0).atZone(ZoneId.systemDefault()))
                .map(nine -> new ExpectedUsers(
                        "Statistics 1", nine.toInstant(), nine.withHour(12).toInstant(), 15))
                .toList();
        assertThat(pool.rules())
                .isEqualTo(new PoolRules(
                        "lab",
                        20,
                        2,
                        1,
                        Binding.BY_CLAIM,
                        calendar,
                        PoolRules.Pace.DEFAULT,
                        new PoolRules.Cost(83_200, Optional.of(200_000_000L)),
                        new IdlePolicy(
                                Optional.of(Duration.ofHours(1)),
                                IdlePolicy.DEFAULT.warning(),
                                Optional.of(Duration.ofDays(2))),
                        EngineGuarantees.EC2));
        assertThat(pool.rental())
                .isEqualTo(new MachineTemplate(
                        "lab",
                        "rstudio",
                        new MachineTemplate.Provider("eu-west-1", Optional.of("https://ec2.cloud.example")),
                        new MachineTemplate.Instance("ami-0abc", "t3.large", true),
                        new MachineTemplate.Access("lab-key", List.of("sg-1", "sg-2"), "lab-profile", "subnet-1"),
                        "inside {token} {key}",
                        "",
                        Map.of("Project", "x"),
                        new MachineTemplate.Ports(80, Optional.of(8786)),
                        true));
    }

    @Test
    void reports_problems_with_their_line() {
        assertThat(new SettingsFixture(directory).file("""
                pools:
                  Lab: {image: a, type: b}
                  one:
                    engine: azure
                    min-free: 2
                    max: 1
                    idle: 1m
                    cost: {month: 10}
                    colour: red
                  two:
                    image: ami-1
                    type: t3.large
                    agent: 8786
                    user-data: missing.sh
                    tags: {"aws:x": y}
                    calendar:
                      Class: {from: 2026-10-19T12:00, until: 2026-10-19T09:00, users: 3}
                      Other: {from: tomorrow, users: 3}
                """).findings())
                .containsExactly(
                        "carrel.yaml:2:8: error: pools.Lab is not a valid pool name; use 1 to 31 characters (a-z, 0-9 and -), starting with a letter",
                        "carrel.yaml:4:5: error: pools.one.image is missing; a pool requires both `image` and `type` to launch machines",
                        "carrel.yaml:4:5: error: pools.one.type is missing; a pool requires both `image` and `type` to launch machines",
                        "carrel.yaml:4:13: error: pools.one.engine must be ec2, not \"azure\"",
                        "carrel.yaml:5:15: error: pools.one.min-free requires the Carrel agent on the pool's"
                                + " machines. Without the agent, a machine that was launched in advance cannot be"
                                + " assigned to a user. To use the agent, set `agent: 8786` and use an image with"
                                + " Carrel in /opt/carrel",
                        "carrel.yaml:5:15: error: pools.one.min-free must be at most `max` (1), not 2",
                        "carrel.yaml:7:11: error: pools.one.idle must be at least 5m, or `never`",
                        "carrel.yaml:8:19: error: pools.one.cost.month requires cost.hour (the hourly price of one machine) to calculate the monthly cost",
                        "carrel.yaml:9:5: error: unknown key \"colour\" in pools.one",
                        "carrel.yaml:14:16: error: pools.two.user-data refers to a file that does not exist: missing.sh",
                        "carrel.yaml:15:11: error: pools.two.tags contains the invalid tag \"aws:x\"; tag names can have up to 128 characters and cannot start with `aws:` or `carrel:`. Tag values can have up to 256 characters",
                        "carrel.yaml:17:46: error: pools.two.calendar.Class.until must be later than the time in `from`",
                        "carrel.yaml:18:14: error: pools.two.calendar.Other.until is missing; each calendar entry requires the settings `from`, `until` and `users`",
                        "carrel.yaml:18:21: error: pools.two.calendar.Other.from must be a local date and time such as 2026-10-05T09:00, not \"tomorrow\"");
    }
}
