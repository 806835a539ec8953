package org.carrel.main;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.carrel.cli.CarrelCommand;
import org.carrel.cli.CommandEnvironment;
import org.carrel.feature.backup.cli.RestoreCommand;
import org.carrel.feature.pools.cli.InsideCommand;
import org.carrel.server.RootPreloader;
import org.carrel.server.command.AccountsCommand;
import org.carrel.server.command.CheckCommand;
import org.carrel.server.command.InitCommand;
import org.carrel.server.command.JoinCommand;
import org.carrel.server.command.ServiceCommand;
import org.carrel.server.command.UpCommand;
import org.carrel.server.command.UpgradeCommand;
import org.carrel.tools.demo.DemoCommand;
import org.carrel.tools.importers.ImportCommand;
import org.carrel.tools.simulator.SimulateCommand;
import org.carrel.tools.startupcache.WarmCommand;

/// Carrel's entry point. It registers the commands that start or set up Carrel. The commands that talk to a running
/// Carrel come from the `cli` package.
public final class Main {
    private Main() {}

    static void main(String[] args) throws IOException {
        // Otherwise, Netty's first buffer loads the Flight Recorder classes, which delays the first request.
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        // Java reads this once. By default, it does not send a proxy's password when it opens a tunnel.
        System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
        Optional<RootPreloader> ahead =
                args.length > 0 && args[0].equals("up") ? RootPreloader.start() : Optional.empty();
        System.exit(CarrelCommand.execute(
                CommandEnvironment.ofThisProcess(UpgradeCommand::localSockets), localCommands(ahead), args));
    }

    /// @param ahead the early startup work for the `up` command, if it was started
    static Map<String, Supplier<Object>> localCommands(Optional<RootPreloader> ahead) {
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
        commands.put("warm", () -> new WarmCommand(() -> localCommands(Optional.empty())));
        return commands;
    }
}
