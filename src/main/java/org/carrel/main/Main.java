package org.carrel.main;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.carrel.cli.CarrelCommand;
import org.carrel.cli.CommandEnvironment;
import org.carrel.server.command.AccountsCommand;
import org.carrel.server.command.CheckCommand;
import org.carrel.tools.demo.DemoCommand;
import org.carrel.tools.importers.ImportCommand;
import org.carrel.server.command.InitCommand;
import org.carrel.feature.pools.cli.InsideCommand;
import org.carrel.server.command.JoinCommand;
import org.carrel.feature.backup.cli.RestoreCommand;
import org.carrel.server.command.ServiceCommand;
import org.carrel.tools.simulator.SimulateCommand;
import org.carrel.server.command.UpCommand;
import org.carrel.server.command.UpgradeCommand;
import org.carrel.tools.startupcache.WarmCommand;
import org.carrel.server.RootAhead;

/// The program's entry: commands that start something, from here; commands that ask a running Carrel, from `cli`.
public final class Main {
    private Main() {}

    static void main(String[] args) throws IOException {
        // else its first buffer starts up the flight recorder's classes, while the first request waits
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        // Java reads this once. By default, it does not send a proxy's password when it opens a tunnel.
        System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
        Optional<RootAhead> ahead = args.length > 0 && args[0].equals("up") ? RootAhead.begin() : Optional.empty();
        System.exit(CarrelCommand.execute(
                CommandEnvironment.ofThisProcess(UpgradeCommand::localSockets), starting(ahead), args));
    }

    /// @param ahead of `up`
    static Map<String, Supplier<Object>> starting(Optional<RootAhead> ahead) {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("up", () -> new UpCommand(ahead));
        commands.put("demo", DemoCommand::new);
        commands.put("upgrade", UpgradeCommand::new);
        commands.put("restore", RestoreCommand::new);
        commands.put("check", CheckCommand::new);
        commands.put("accounts", AccountsCommand::new);
        commands.put("import", ImportCommand::new);
        commands.put("init", InitCommand::new);
        commands.put("join", JoinCommand::new);
        commands.put("service", ServiceCommand::new);
        commands.put("inside", InsideCommand::new);
        commands.put("simulate", SimulateCommand::new);
        commands.put("warm", () -> new WarmCommand(() -> starting(Optional.empty())));
        return commands;
    }
}
