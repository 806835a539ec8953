package org.carrel.feature.homes.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.carrel.base.json.Json;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.feature.homes.web.HomeInfo;
import org.carrel.web.api.ApiClient;
import org.carrel.web.api.ApiProtocol;

/// Describes home replicas and restores homes from them, on behalf of `carrel home`.
public record HomeReplicaActions(CommandEnvironment environment, ApiClient client, boolean json) {
    /// Describes the location and the age of the newest replica.
    public static Optional<String> describeNewest(HomeInfo home) {
        return Optional.ofNullable(home.replicas())
                .flatMap(some -> some.stream().findFirst())
                .map(Formatting::replica);
    }

    List<HomeInfo> homesOn(String node) throws IOException {
        return client.list(ApiProtocol.HOMES, HomeInfo.class).stream()
                .filter(home -> node.equals(home.node()))
                .toList();
    }

    /// Restores each home from its replica. A failure is reported and does not stop the remaining homes.
    int restore(List<HomeInfo> homes, boolean yes) throws CommandException {
        for (HomeInfo home : homes)
            environment
                    .err()
                    .println(Formatting.clean(home.user()) + ": "
                            + describeNewest(home)
                                    .map(replica -> "replica on " + replica)
                                    .orElse("no replica"));
        if (environment.terminal() && !yes && !environment.confirm("Restore from the replicas listed above? [y/N] "))
            throw new CommandException(ExitCode.FAILED, "Canceled. No home directory was restored.");
        List<HomeInfo> restored = new ArrayList<>();
        for (HomeInfo home : homes)
            try {
                restored.add(client.post(ApiProtocol.HOMES + "/" + home.user() + "/restore", Map.of(), HomeInfo.class));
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
        return restored.size() == homes.size() ? ExitCode.OK.code() : ExitCode.FAILED.code();
    }
}
