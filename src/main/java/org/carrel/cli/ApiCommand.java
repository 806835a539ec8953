package org.carrel.cli;

import java.io.IOException;
import org.carrel.api.ApiClient;
import picocli.CommandLine.Mixin;

/// The base class of the commands that call the REST API of a running server.
public abstract class ApiCommand extends ConsoleCommand {
    @Mixin
    protected ServerOptions server = new ServerOptions();

    protected final ApiClient client() throws IOException {
        return server.client(environment());
    }
}
