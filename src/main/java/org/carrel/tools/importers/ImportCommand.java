package org.carrel.tools.importers;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// Implements `carrel import`, which has a subcommand for each system whose configuration Carrel can convert.
@Command(
        name = "import",
        description = "Convert the configuration of another system to Carrel settings.",
        synopsisSubcommandLabel = "SYSTEM",
        subcommands = {ImportShinyProxyCommand.class, ImportShinyServerCommand.class},
        footer = {
            "",
            "Example:",
            "  carrel import shinyproxy application.yml -o carrel.yaml",
            "  carrel import shiny-server /etc/shiny-server/shiny-server.conf -o carrel.yaml",
            "  carrel import pool-env .env"
        })
public final class ImportCommand implements Runnable {
    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public void run() {
        if (spec != null) spec.commandLine().usage(System.out);
    }
}
