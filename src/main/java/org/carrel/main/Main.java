package org.carrel.main;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.ProgramVersion;
import org.carrel.base.zone.Tzdata;
import org.carrel.cli.CarrelCommand;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.CommandGroup;
import org.carrel.cli.Subcommand;
import org.carrel.server.FeatureSet;
import org.carrel.server.RootPreloader;
import org.carrel.server.command.AccountsCommand;
import org.carrel.server.command.CheckCommand;
import org.carrel.server.command.InitCommand;
import org.carrel.server.command.JoinCommand;
import org.carrel.server.command.ServiceCommand;
import org.carrel.server.command.StorageCommand;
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
        // The parser would first read the annotations of every command.
        if (args.length == 1 && (args[0].equals("--version") || args[0].equals("-V"))) {
            System.out.println("carrel " + ProgramVersion.current());
            return;
        }
        Tzdata.useIfNewer();
        // Otherwise, Netty's first buffer loads the Flight Recorder classes, which delays the first request.
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        // Java reads this once. By default, it does not send a proxy's password when it opens a tunnel.
        System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
        Optional<RootPreloader> ahead =
                args.length > 0 && args[0].equals("up") ? RootPreloader.start() : Optional.empty();
        System.exit(CarrelCommand.execute(
                CommandEnvironment.ofThisProcess(UpgradeCommand::localSockets), commands(ahead), args));
    }

    /// Returns the commands of the server, the tools and the features.
    /// @param ahead the early startup work for the `up` command, if it was started
    public static List<Subcommand> commands(Optional<RootPreloader> ahead) {
        FeatureSet features = Features.ALL;
        Runnable warmUp = () -> WarmCommand.warmUp(features);
        List<Subcommand> commands = new ArrayList<>(List.of(
                new Subcommand("demo", CommandGroup.SERVER, 10, () -> new DemoCommand(features, warmUp)),
                new Subcommand("check", CommandGroup.SERVER, 20, () -> new CheckCommand(features)),
                new Subcommand("up", CommandGroup.SERVER, 30, () -> new UpCommand(features, ahead, warmUp)),
                new Subcommand("service", CommandGroup.SERVER, 40, ServiceCommand::new),
                new Subcommand("upgrade", CommandGroup.SERVER, 50, () -> new UpgradeCommand(features)),
                new Subcommand("init", CommandGroup.SERVER, 80, () -> new InitCommand(features)),
                new Subcommand("join", CommandGroup.SERVER, 100, () -> new JoinCommand(features)),
                new Subcommand("accounts", CommandGroup.SERVER, 110, () -> new AccountsCommand(features)),
                new Subcommand("storage", CommandGroup.SERVER, 115, () -> new StorageCommand(features)),
                new Subcommand("import", CommandGroup.SERVER, 120, ImportCommand::new),
                Subcommand.unlisted("simulate", () -> new SimulateCommand(features)),
                Subcommand.unlisted("warm", () -> new WarmCommand(features, commands(Optional.empty())))));
        commands.addAll(features.commands());
        return commands;
    }
}
