package org.carrel.feature.homes.cli;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.carrel.base.json.Json;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.Exit;
import org.carrel.cli.Failure;
import org.carrel.cli.Formatting;
import org.carrel.feature.homes.web.HomeInfo;
import org.carrel.feature.homes.web.HomeReplicaInfo;
import org.carrel.web.api.ApiClient;
import org.carrel.web.api.ApiWords;

/// What `carrel home` says of the copies of homes on other machines, and how it goes on with them.
public record HomeCopies(CommandEnvironment environment, ApiClient client, boolean json) {
    /// Where the newest is, and how old.
    public static Optional<String> newest(HomeInfo home) {
        return Optional.ofNullable(home.replicas())
                .flatMap(some -> some.stream().findFirst())
                .map(HomeCopies::words);
    }

    private static String words(HomeReplicaInfo copy) {
        String missing = copy.missing() == null ? "" : ", missing " + Formatting.clean(copy.missing());
        return Formatting.clean(copy.node()) + " (" + Formatting.ago(copy.at(), Instant.now()) + missing + ")";
    }

    List<HomeInfo> ofNode(String node) throws IOException {
        return client.list(ApiWords.HOMES, HomeInfo.class).stream()
                .filter(home -> node.equals(home.node()))
                .toList();
    }

    /// One that can't be had is told, and keeps nobody else waiting.
    int restore(List<HomeInfo> homes, boolean yes) throws Failure {
        for (HomeInfo home : homes)
            environment
                    .err()
                    .println(Formatting.clean(home.user()) + ": "
                            + newest(home).map(copy -> "replica on " + copy).orElse("no replica"));
        if (environment.terminal() && !yes && !isYes())
            throw new Failure(Exit.FAILED, "Canceled. No home directory was restored.");
        List<HomeInfo> restored = new ArrayList<>();
        for (HomeInfo home : homes)
            try {
                restored.add(client.post(ApiWords.HOMES + "/" + home.user() + "/restore", Map.of(), HomeInfo.class));
            } catch (IOException refused) {
                environment.err().println(Formatting.clean(home.user() + ": " + refused.getMessage()));
            }
        if (json) environment.out().println(Json.pretty(Map.of("items", restored)));
        else
            for (HomeInfo home : restored)
                environment
                        .out()
                        .println("The home directory of " + Formatting.clean(home.user()) + " is now on "
                                + Formatting.clean(Objects.requireNonNullElse(home.node(), "-")) + ".");
        return restored.size() == homes.size() ? Exit.OK.code() : Exit.FAILED.code();
    }

    private boolean isYes() {
        return environment
                .ask()
                .apply("Restore from the replicas listed above? [y/N] ")
                .map(String::strip)
                .filter(answer -> answer.equalsIgnoreCase("y") || answer.equalsIgnoreCase("yes"))
                .isPresent();
    }
}
