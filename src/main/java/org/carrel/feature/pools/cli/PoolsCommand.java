package org.carrel.feature.pools.cli;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.cli.ApiCommand;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.feature.pools.web.PoolInfo;
import org.carrel.feature.pools.web.PoolResources;
import org.carrel.feature.pools.web.PoolsInfo;
import org.carrel.feature.pools.web.SlotInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Implements `carrel pools [POOL]`, which lists the pools or the machines in one pool.
@Command(
        name = "pools",
        description = {
            "List the pools of cloud instances, or the machines in one pool.",
            "If you give a pool name, the output also explains how many"
                    + " machines are kept ready for users, and why. Only administrators"
                    + " can use this command. To change a pool, use `carrel pool`."
        },
        footer = {"", "Example:", "  carrel pools", "  carrel pools rstudio"})
public final class PoolsCommand extends ApiCommand {

    @Parameters(paramLabel = "POOL", arity = "0..1", description = "List the machines in this pool.")
    Optional<String> name = Optional.empty();

    @Override
    public Integer call() throws IOException, CommandException {
        ApiClient client = client();
        if (name.isPresent()) printPool(client.get(PoolCommand.path(name.get()), PoolInfo.class));
        else printPools(client.get(PoolResources.POOLS, PoolsInfo.class));
        return ExitCode.OK.code();
    }

    private void printPools(PoolsInfo pools) {
        if (server.json) printJson(pools);
        else if (pools.items().isEmpty())
            printlnError("No pools are configured. Define pools under \"pools:\" in carrel.yaml.");
        else
            printTable(
                    List.of("POOL", "STATE", "WAITING", "IN USE", "MIN-FREE", "MAX", "THIS MONTH"),
                    pools.items().stream()
                            .map(pool -> List.of(
                                    pool.name(),
                                    pool.draining() ? "draining" : "up",
                                    Integer.toString(pool.free()),
                                    Integer.toString(pool.assigned()),
                                    Integer.toString(pool.minFree()),
                                    Integer.toString(pool.max()),
                                    cost(pool)))
                            .toList());
        for (String node : pools.silent())
            printlnError(Formatting.clean(node)
                    + " is not responding. The pools managed by that node are missing from the list.");
    }

    private void printPool(PoolInfo pool) {
        if (server.json) {
            printJson(pool);
            return;
        }
        println(Formatting.clean(pool.plan()) + ".");
        println("Cost this month: " + cost(pool) + ".");
        if (pool.draining()) println("The pool is draining and does not assign machines to users.");
        println("");
        printTable(
                List.of("SLOT", "STATE", "USER", "SINCE", "MACHINE", "TYPE", "WHY"),
                pool.slots().stream().map(this::row).toList());
    }

    private List<String> row(SlotInfo slot) {
        return List.of(
                Integer.toString(slot.number()),
                slot.state(),
                Objects.requireNonNullElse(slot.user(), "-"),
                Optional.ofNullable(slot.since())
                        .map(since -> Formatting.ago(since, now()))
                        .orElse("-"),
                Objects.requireNonNullElse(slot.machine(), "-"),
                Objects.requireNonNullElse(slot.type(), "-"),
                Objects.requireNonNullElse(slot.why(), "-"));
    }

    private static String cost(PoolInfo pool) {
        String spent = String.format(Locale.ROOT, "%.2f", pool.spent());
        return Optional.ofNullable(pool.ceiling())
                .map(ceiling -> String.format(Locale.ROOT, "%s of %.2f", spent, ceiling))
                .orElse(spent);
    }
}
