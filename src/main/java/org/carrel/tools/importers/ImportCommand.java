package org.carrel.tools.importers;

import org.carrel.cli.CommandWithSubcommands;
import picocli.CommandLine.Command;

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
public final class ImportCommand extends CommandWithSubcommands {}
