package org.carrel.cli;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.api.AppInfo;
import org.carrel.api.ChoiceInfo;
import org.carrel.api.ChoiceInfo.OptionInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Implements `carrel apps`, which lists the available apps or the options of one app.
@Command(
        name = "apps",
        description = "List the apps that you can start.",
        footer = {
            "",
            "Example:",
            "  carrel apps --json",
            "  carrel apps notebook  list the app's options and their availability"
        })
final class AppsCommand extends ApiCommand {

    @Parameters(
            arity = "0..1",
            paramLabel = "APP",
            description = "List the options that you can choose when you start this app.")
    Optional<String> app = Optional.empty();

    @Override
    public Integer call() throws IOException, CommandException {
        if (app.isPresent()) return listChoices(app.get());
        List<AppInfo> apps = client().list(ApiProtocol.APPS, AppInfo.class);
        if (server.json) printJsonItems(apps);
        else if (apps.isEmpty()) println("No apps are available to you.");
        else
            printTable(
                    List.of("APP", "KIND", "TITLE", "USUAL START", "STATE"),
                    apps.stream().map(AppsCommand::row).toList());
        // The state is the last column and contains spaces, so another column would break scripts.
        if (!server.json) apps.forEach(this::printFailures);
        return ExitCode.OK.code();
    }

    private void printFailures(AppInfo each) {
        if (each.runFailedAt() != null) environment().err().println("The last run of " + each.id() + " failed.");
        String cause = each.updateError();
        if (cause != null)
            printlnError(Formatting.clean(
                    each.id() + " is still using its previous files because the update failed: " + cause));
    }

    private int listChoices(String name) throws IOException, CommandException {
        if (!name.matches("[a-z0-9][a-z0-9_-]{0,39}"))
            throw new CommandException(ExitCode.USAGE, "\"" + Formatting.clean(name) + "\" is not a valid app name.");
        List<ChoiceInfo> choices = client().list(ApiProtocol.APPS + "/" + name + "/choices", ChoiceInfo.class);
        if (server.json) printJsonItems(choices);
        else if (choices.isEmpty()) println("The app " + name + " has no options to choose from.");
        else
            printTable(
                    List.of("CHOOSE", "TITLE", "CORES", "MEMORY", "GPUS", "NOW"),
                    choices.stream()
                            .flatMap(choice -> choice.options().stream().map(option -> row(choice, option)))
                            .toList());
        return ExitCode.OK.code();
    }

    private static List<String> row(ChoiceInfo choice, OptionInfo option) {
        return List.of(
                choice.name() + "=" + option.name(),
                option.title(),
                Double.toString(option.cpu()),
                Formatting.bytes(option.memoryBytes()),
                Integer.toString(option.gpus()),
                Optional.ofNullable(option.obstacle())
                        .or(() -> Optional.ofNullable(option.place())
                                .map(place -> "no free capacity; position " + place + " in the queue"))
                        .orElse("room"));
    }

    private static List<String> row(AppInfo app) {
        return List.of(
                app.id(),
                app.kind(),
                app.title(),
                Optional.ofNullable(app.usualStartMs()).map(Formatting::seconds).orElse("-"),
                app.available()
                        ? "can be started"
                        : Optional.ofNullable(app.obstacle()).orElse("can't start"));
    }
}
