package org.carrel.tools.importers;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.Callable;
import org.carrel.cli.conversion.ImportTarget;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel import shinyproxy`. [ShinyProxyImporter] does the conversion.
@Command(
        name = "shinyproxy",
        description = {
            "Convert a ShinyProxy application.yml to carrel.yaml and print the result.",
            "Lines that cannot be converted are listed on standard error,"
                    + " with suggested alternatives. Passwords are never printed."
        },
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  carrel import shinyproxy /etc/shinyproxy/application.yml -o carrel.yaml"})
final class ImportShinyProxyCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "FILE", description = "Path to ShinyProxy's application.yml.")
    private Path file = Path.of("application.yml");

    @Mixin
    private ImportTarget target = new ImportTarget();

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            split = ",",
            description = {
                "Also import the settings of this Spring profile. Can be repeated.",
                "By default, the command imports the profiles that are activated in application.yml."
            })
    private Set<String> profiles = Set.of();

    @Override
    public Integer call() throws IOException {
        target.emit(ShinyProxyImporter.read(file, profiles));
        return 0;
    }
}
