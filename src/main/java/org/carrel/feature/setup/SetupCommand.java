package org.carrel.feature.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.carrel.cli.CommandException;
import org.carrel.cli.ConsoleCommand;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.config.Configuration;
import org.carrel.config.Settings;
import org.carrel.config.SettingsCheck;
import org.carrel.domain.app.App;
import org.carrel.domain.user.UserId;
import org.carrel.server.FeatureSet;
import org.carrel.server.host.SystemPackages;
import org.carrel.server.workbench.InstallHost;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Implements `carrel setup`. Every step can run again, so the cure for a failure is to repeat the command.
@Command(
        name = "setup",
        sortOptions = false,
        abbreviateSynopsis = true,
        description = {
            "Set up a first server: HTTPS, an administrator, and R, Jupyter or RStudio.",
            "The command asks for each answer that no option gives, and shows a summary before it changes anything."
        },
        footer = {
            "",
            "Example:",
            "  sudo carrel setup",
            "  sudo carrel setup --install rstudio  add RStudio to a server that is set up",
            "  sudo carrel setup --install jupyter  add or update JupyterLab",
            "  sudo carrel setup --swap 16G         add only a swap file"
        })
final class SetupCommand extends ConsoleCommand {
    @Mixin
    SetupQuestions questions = new SetupQuestions();

    @Mixin
    RStudioQuestions rstudioQuestions = new RStudioQuestions();

    @Option(
            names = "--swap",
            paramLabel = "SIZE",
            description = "Size of a swap file for sleeping sessions, such as 16G, or none. It will hold users' data.")
    Optional<String> swap = Optional.empty();

    @Option(
            names = BinaryRepository.FLAG,
            paramLabel = "URL",
            description = "Repository of binary R packages, such as a Posit Package Manager, or none.")
    Optional<String> rRepository = Optional.empty();

    @Option(names = "--yes", description = "Skip the confirmation prompt. This does not accept any terms.")
    boolean yes;

    @Option(names = "--dry-run", description = "Show the summary, and change nothing.")
    boolean dryRun;

    private final FeatureSet features;
    private final Supplier<Configuration> configuration;
    private final Path root;

    /// @param root the root of the file system in which to look for editors and swap
    SetupCommand(FeatureSet features, Supplier<Configuration> configuration, Path root) {
        this.features = features;
        this.configuration = configuration;
        this.root = root;
    }

    @Override
    public Integer call() throws IOException, InterruptedException, CommandException {
        if (!dryRun) LocalServer.requireService();
        Prompter prompter = new Prompter(environment());
        List<SetupPlan.Step> swapSteps = planSwap(prompter);
        if (!questions.install.equals(Optional.of("none")) && (swapSteps.isEmpty() || !questions.namesNothing()))
            printList(SetupMessages.NO_APT, new MissingSoftware(installHost(), rstudioServer()).describe());
        Optional<LocalServer> current =
                configuration.get().load() instanceof Configuration.Loaded.Usable(var old, var _)
                        ? Optional.of(new LocalServer(old, old.http().listen(), features, environment()))
                        : Optional.empty();
        if (!swapSteps.isEmpty() && questions.namesNothing()) addSwap(prompter, swapSteps);
        else if (questions.namesOnlySoftware() && current.isPresent() && hasJoined(current.get()))
            installOnJoinedNode(prompter, current.get(), swapSteps);
        else if (questions.namesOnlySoftware()
                && current.filter(LocalServer::isSetUp).isPresent())
            addSoftware(prompter, current.orElseThrow(), swapSteps);
        else setUp(prompter, current, swapSteps);
        return ExitCode.OK.code();
    }

    private void setUp(Prompter prompter, Optional<LocalServer> current, List<SetupPlan.Step> swapSteps)
            throws IOException, InterruptedException, CommandException {
        SetupAnswers answers = questions.ask(
                prompter, current.flatMap(it -> it.settings().http().contentHost()));
        List<Settings.Listen> previous = current.map(LocalServer::previous).orElse(List.of());
        SetupPlan plan = SetupPlan.of(answers, configuration.get(), this::printProgress);
        LocalServer server = new LocalServer(plan.settings(), previous, features, environment());
        List<SetupPlan.Step> steps = new ArrayList<>(swapSteps);
        steps.addAll(planSoftware(prompter, answers.software(), server).around(plan.steps(server), server));
        printSummary(plan, steps);
        if (dryRun) return;
        server.requireFreePorts();
        confirmAndRun(prompter, steps, () -> {
            if (swap.isEmpty() && !swapFile().machineHasSwap()) offerSwap(prompter);
            if (rRepository.isEmpty() && !yes && Software.includesR(answers.software())) offerRepository(prompter);
            printResult(plan, new FirstAdministrator(server.client(), answers.administrator()).ensure());
        });
    }

    private List<SetupPlan.Step> planSwap(Prompter prompter) throws IOException, CommandException {
        long bytes = swap.isPresent() ? prompter.accept("--swap", swap.get(), SwapFile::parseSize) : 0;
        Optional<String> problem = swapFile().spaceProblem(bytes);
        if (problem.isPresent()) throw new CommandException(ExitCode.USAGE, "--swap is too large: " + problem.get());
        return swapFile().steps(bytes);
    }

    /// This question comes last and needs no answer, because existing scripts type their answers in a fixed order.
    private void offerSwap(Prompter prompter) throws InterruptedException {
        try {
            long bytes = yes ? 0 : prompter.offer(SwapFile.QUESTION, "none", SwapFile::parseSize);
            if (bytes > 0) {
                swapFile().turnOn(bytes);
                println("The swap file is on, and is listed in /etc/fstab.");
                return;
            }
        } catch (IOException failed) {
            println("Could not add the swap file: " + failed.getMessage());
        }
        println("\nIdle sessions cannot sleep without swap. To add a swap file, run: carrel setup --swap 16G");
    }

    private void addSwap(Prompter prompter, List<SetupPlan.Step> steps) throws InterruptedException, CommandException {
        printList("Steps:", steps.stream().map(SetupPlan.Step::title).toList());
        if (!dryRun) confirmAndRun(prompter, steps, () -> println("\nThe swap file is on."));
    }

    private SwapFile swapFile() {
        return new SwapFile(root, SystemPackages.machine(this::printProgress));
    }

    private static boolean hasJoined(LocalServer server) throws IOException {
        Path key = server.settings().cluster().key();
        return Files.exists(key) && !ClusterKey.open(key).canSign();
    }

    /// Adds no apps, because they come from the first server.
    private void installOnJoinedNode(Prompter prompter, LocalServer server, List<SetupPlan.Step> swapSteps)
            throws IOException, InterruptedException, CommandException {
        List<SetupPlan.Step> steps = new ArrayList<>(swapSteps);
        steps.addAll(
                planSoftware(prompter, questions.askSoftware(prompter), server).installSteps());
        printList("Steps:", steps.stream().map(SetupPlan.Step::title).toList());
        if (!dryRun) confirmAndRun(prompter, steps, () -> println("\nThe software is installed on this node."));
    }

    /// Leaves the settings file and the users as they are.
    private void addSoftware(Prompter prompter, LocalServer server, List<SetupPlan.Step> swapSteps)
            throws IOException, InterruptedException, CommandException {
        List<SetupPlan.Step> start = new ArrayList<>(List.of(new SetupPlan.Step("Reload Carrel", server::reload)));
        List<String> warnings = List.of();
        Path key = server.settings().cluster().key();
        if (Files.exists(key)) {
            start.add(new SetupPlan.Step(
                    "Apply the settings and apps, if the cluster shares them", server::applyIfShared));
            warnings =
                    List.of(SetupMessages.APPLY_WARNING, "afterwards, run the same command on each of the other nodes");
        }
        List<SetupPlan.Step> steps = new ArrayList<>(swapSteps);
        steps.addAll(
                planSoftware(prompter, questions.askSoftware(prompter), server).around(start, server));
        printList("Steps:", steps.stream().map(SetupPlan.Step::title).toList());
        printList("Warnings:", warnings);
        if (server.settings().http().contentDomain().isEmpty())
            printList(
                    "Path mode:",
                    SetupMessages.pathModeRisks(server.settings().http().contentHost()));
        if (!dryRun)
            confirmAndRun(
                    prompter,
                    steps,
                    () -> println("\nCarrel is running at " + server.settings().portal()));
    }

    private SoftwarePlan planSoftware(Prompter prompter, List<Software> chosen, LocalServer server)
            throws IOException, InterruptedException, CommandException {
        List<App> apps = SettingsCheck.apps(server.settings(), configuration.get());
        List<Software> usable = new MissingSoftware(installHost(), rstudioServer()).keepUsable(chosen, apps);
        Optional<RStudioQuestions.Answers> rstudio =
                usable.contains(Software.RSTUDIO) == chosen.contains(Software.RSTUDIO)
                        ? rstudioQuestions.ask(prompter, usable, rstudioServer(), apps)
                        : Optional.empty();
        Optional<BinaryRepository> repository = rRepository.isPresent()
                ? prompter.accept(BinaryRepository.FLAG, rRepository.get(), BinaryRepository::parse)
                : Optional.empty();
        return new SoftwarePlan(usable, rstudio, repository, apps, installHost());
    }

    /// Like the question about swap, this one comes after all the answers that existing scripts type.
    private void offerRepository(Prompter prompter) throws InterruptedException {
        try {
            Optional<BinaryRepository> repository =
                    prompter.offer(BinaryRepository.QUESTION, "none", BinaryRepository::parse);
            if (repository.isPresent()) repository.get().save(installHost());
        } catch (IOException failed) {
            println("Could not set the repository: " + failed.getMessage());
        }
    }

    private RStudioServer rstudioServer() {
        return new RStudioServer(root, environment().variable("PATH").orElse(""));
    }

    private InstallHost installHost() {
        var packages = new SystemPackages(SystemPackages.machine(this::printProgress), this::printProgress);
        return new InstallHost(root, environment().environment(), packages, this::printProgress);
    }

    private void confirmAndRun(Prompter prompter, List<SetupPlan.Step> steps, SetupPlan.Action finish)
            throws InterruptedException, CommandException {
        if (!prompter.askYesOrNo("--yes", yes ? Optional.of(true) : Optional.empty(), "Make these changes?"))
            throw new CommandException(
                    ExitCode.FAILED,
                    "Nothing was changed. To use the same answers later, run:\n  " + prompter.commandLine());
        try {
            println("");
            for (int index = 0; index < steps.size(); index++) {
                println("[" + (index + 1) + "/" + steps.size() + "] "
                        + steps.get(index).title());
                steps.get(index).action().run();
            }
            finish.run();
        } catch (IOException failed) {
            throw new CommandException(
                    ExitCode.FAILED,
                    "Setup did not finish: " + failed.getMessage()
                            + "\nAfter you fix the cause, repeat the setup with the same answers:\n  "
                            + prompter.commandLine() + " --yes");
        }
    }

    private void printProgress(String line) {
        println("      " + line);
    }

    private void printSummary(SetupPlan plan, List<SetupPlan.Step> steps) {
        SetupAnswers answers = plan.answers();
        println("\nCarrel will serve " + plan.settings().portal() + ", with " + answers.administrator()
                + " as an administrator.");
        printList("Steps:", steps.stream().map(SetupPlan.Step::title).toList());
        printList("Changes to " + plan.edit().file() + ":", plan.edit().difference());
        printList("Warnings:", plan.warnings());
        if (answers.isPathMode()) printList("Path mode:", SetupMessages.pathModeRisks(answers.contentHost()));
        printList(
                "Ask your IT department for:",
                SetupMessages.requests(answers, plan.settings().cluster()));
    }

    private void printList(String heading, List<String> lines) {
        if (!lines.isEmpty()) println("\n" + heading);
        lines.forEach(line -> println("  " + Formatting.clean(line)));
    }

    private void printResult(SetupPlan plan, Optional<String> link) {
        SetupAnswers answers = plan.answers();
        if (answers.cluster())
            println("\nTo add a machine, run `carrel invite` here and `carrel join --start` there."
                    + "\nFrom now on, run `carrel apply` here after you change settings or apps.");
        if (answers.host().isEmpty())
            println("\nTo connect from your own computer, first run: ssh -L 8080:localhost:8080 SERVER");
        println("\nCarrel is running at " + plan.settings().portal());
        UserId user = answers.administrator();
        println(link.map(url -> "Open this link to choose the password of " + user
                        + ". The link works once; keep it secret.\n" + url)
                .orElse("Sign in as " + user + ". To reset the password, run: carrel user invite " + user));
    }
}
