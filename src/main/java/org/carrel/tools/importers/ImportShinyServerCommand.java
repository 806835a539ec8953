package org.carrel.tools.importers;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.carrel.cli.conversion.ImportTarget;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Implements `carrel import shiny-server`. [ShinyServerImporter] does the conversion.
@Command(
        name = "shiny-server",
        description = {
            "Convert a shiny-server.conf to carrel.yaml and print the result.",
            "Lines that cannot be converted are listed on standard error, with suggested"
                    + " alternatives. Run this command on the machine where Shiny Server runs. The command"
                    + " searches each `site_dir` directory and creates an entry for each app."
        },
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  carrel import shiny-server /etc/shiny-server/shiny-server.conf -o carrel.yaml"})
final class ImportShinyServerCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "FILE", description = "Path to shiny-server.conf.")
    private Path file = Path.of("shiny-server.conf");

    @Mixin
    private ImportTarget target = new ImportTarget();

    @Override
    public Integer call() throws IOException {
        target.emit(ShinyServerImporter.read(file));
        return 0;
    }
}
