package org.carrel.feature.publishing.cli;

import java.io.IOException;
import java.util.List;
import org.carrel.api.ApiClient;
import org.carrel.cli.ApiCommand;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.feature.publishing.web.PublishedInfo;
import org.carrel.feature.publishing.web.PublishedResources;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/// The base class of the subcommands of `carrel published` that operate on a single app.
/// @param <T> the result, which `--json` prints
abstract class AppSubcommand<T> extends ApiCommand {
    @CommandLine.ParentCommand
    @Nullable
    PublishedCommand parent;

    @Parameters(index = "0", paramLabel = "APP", description = "Name of the app, as shown by `carrel published`.")
    String name = "";

    @Override
    public Integer call() throws IOException, CommandException, InterruptedException {
        if (parent != null) server.inherit(parent.serverOptions());
        ApiClient client = server.publishingClient(environment());
        T result = execute(client, PublishedCommand.find(client, name));
        if (server.json) printJson(result);
        else outputLines(result).forEach(line -> println(Formatting.clean(line)));
        return ExitCode.OK.code();
    }

    abstract T execute(ApiClient client, PublishedInfo app) throws IOException, CommandException, InterruptedException;

    abstract List<String> outputLines(T result);

    static String path(PublishedInfo app) {
        return PublishedResources.PUBLISHED + "/" + app.guid();
    }
}
