package org.carrel.feature.setup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.domain.app.App;
import org.carrel.session.kind.RStudioDriver;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The questions of `carrel setup --install rstudio`, and the flags that answer them.
final class RStudioQuestions {
    private static final String PACKAGE_FLAG = "--rstudio-package";
    private static final String KEEP_FLAG = "--rstudio-service";
    private static final String TURN_OFF_FLAG = "--no-rstudio-service";

    @Option(
            names = PACKAGE_FLAG,
            paramLabel = "FILE",
            description = "The .deb file of RStudio Server, for --install rstudio.")
    Optional<String> packageFile = Optional.empty();

    @Option(names = KEEP_FLAG, negatable = true, description = "Whether RStudio Server's own service keeps running.")
    @Nullable
    Boolean keepsService;

    record Answers(RStudioServer server, Optional<Path> packageFile, boolean turnsOffService) {}

    /// @param apps the apps that exist already
    /// @return empty if RStudio was not chosen
    Optional<Answers> ask(Prompter prompter, List<Software> chosen, RStudioServer server, List<App> apps)
            throws CommandException, IOException, InterruptedException {
        if (!chosen.contains(Software.RSTUDIO)) {
            if (packageFile.isEmpty() && keepsService == null) return Optional.empty();
            throw new CommandException(ExitCode.USAGE, "The options for RStudio require --install rstudio.");
        }
        Optional<App> existing = Software.RSTUDIO.findApp(apps);
        if (existing.isPresent() && !existing.get().kind().equals(RStudioDriver.ID))
            throw new IOException("an app of another kind has the name rstudio; rename that app first");
        boolean hasProgram = server.isInstalled()
                || existing.filter(app -> !app.command().isEmpty() || app.runsInContainer() || app.runsOnEngine())
                        .isPresent();
        Optional<Path> file = Optional.empty();
        if (packageFile.isPresent() || !hasProgram)
            file = Optional.of(prompter.ask(
                    PACKAGE_FLAG,
                    packageFile,
                    SetupMessages.RSTUDIO_PACKAGE_QUESTION,
                    "",
                    RStudioQuestions::debianPackage));
        // Installing the package turns the service on.
        boolean isOn = file.isPresent() || server.isServiceOn();
        return Optional.of(new Answers(server, file, isOn && askToTurnOff(prompter, apps)));
    }

    private boolean askToTurnOff(Prompter prompter, List<App> apps) throws CommandException, IOException {
        Optional<Boolean> given = Optional.ofNullable(keepsService).map(keeps -> !keeps);
        Optional<App> attached =
                apps.stream().filter(app -> app.attachment().isPresent()).findFirst();
        if (attached.isPresent()) {
            if (!given.orElse(false)) return false;
            throw new IOException(
                    "the app " + attached.get().id() + " uses RStudio Server's own service; omit " + TURN_OFF_FLAG);
        }
        boolean turnsOff =
                prompter.askYesOrNo(TURN_OFF_FLAG + " or " + KEEP_FLAG, given, SetupMessages.RSTUDIO_SERVICE_QUESTION);
        prompter.remember(turnsOff ? TURN_OFF_FLAG : KEEP_FLAG);
        return turnsOff;
    }

    private static Path debianPackage(String text) {
        if (!text.endsWith(".deb"))
            throw new InvalidValueException("must be a .deb file (install any other package yourself first)", text);
        return SetupQuestions.file(text);
    }
}
