package org.carrel.launch;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.domain.app.Container;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;

/// Describes a workload to launch. Any user can read `argv` in /proc, and `environment` is part of the description of a
/// container or a pod. Use `PrivateEnvironment` for secrets.
/// @param argv the program and its arguments. No shell interprets them.
/// @param directory the working directory, or an empty string for the session's own directory
/// @param endpoint the address on which the workload must listen. For a Unix socket, the launcher creates a private
///     directory.
/// @param files the startup files by name. The launcher writes them to the session's directory, with mode 0400 and the
///     session's user as owner.
/// @param limits the resource limits, which are enforced if the machine supports them
/// @param account the system account that owns the workload. Only launchers that attach to an existing server use it.
/// @param port the port on which the program listens in a private network. The launcher must relay connections from
///     `endpoint` to this port, or fail the launch.
/// @param container the container to run in. With a container, an empty `argv` selects the image's default command.
/// @param keepsFiles whether users store files with this app. If true, the session cannot start without the user's home
///     directory.
/// @param labels labels for launchers that support them. At most 32 are allowed, including the container's labels.
/// @param gpus the names of the GPUs that the workload may use. A process reads the names from its environment.
/// @param engine present if the app runs on an engine
/// @param folders the group folders that a local process may enter
public record LaunchSpec(
        SessionId id,
        Owner user,
        List<String> argv,
        Map<String, String> environment,
        String directory,
        Endpoint endpoint,
        Map<String, String> files,
        ResourceLimits limits,
        Optional<String> account,
        OptionalInt port,
        Optional<Container> container,
        boolean keepsFiles,
        Map<String, String> labels,
        List<String> gpus,
        Optional<EngineRequest> engine,
        List<GroupFolder> folders) {
    /// Creates a specification without group folders.
    public LaunchSpec(
            SessionId id,
            Owner user,
            List<String> argv,
            Map<String, String> environment,
            String directory,
            Endpoint endpoint,
            Map<String, String> files,
            ResourceLimits limits,
            Optional<String> account,
            OptionalInt port,
            Optional<Container> container,
            boolean keepsFiles,
            Map<String, String> labels,
            List<String> gpus,
            Optional<EngineRequest> engine) {
        this(
                id,
                user,
                argv,
                environment,
                directory,
                endpoint,
                files,
                limits,
                account,
                port,
                container,
                keepsFiles,
                labels,
                gpus,
                engine,
                List.of());
    }

    /// Creates the specification of a plain local process.
    public LaunchSpec(
            SessionId id,
            Owner user,
            List<String> argv,
            Map<String, String> environment,
            String directory,
            Endpoint endpoint,
            Map<String, String> files,
            ResourceLimits limits) {
        this(
                id,
                user,
                argv,
                environment,
                directory,
                endpoint,
                files,
                limits,
                Optional.empty(),
                OptionalInt.empty(),
                Optional.empty(),
                false,
                Map.of(),
                List.of(),
                Optional.empty());
    }

    public LaunchSpec {
        argv = List.copyOf(argv);
        environment = Map.copyOf(environment);
        files = Map.copyOf(files);
        labels = Map.copyOf(labels);
        gpus = List.copyOf(gpus);
        folders = List.copyOf(folders);
    }

    /// @param command replaces `argv`
    /// @param startupFiles replaces `files`
    public LaunchSpec withFolders(List<GroupFolder> granted, List<String> command, Map<String, String> startupFiles) {
        return new LaunchSpec(
                id,
                user,
                command,
                environment,
                directory,
                endpoint,
                startupFiles,
                limits,
                account,
                port,
                container,
                keepsFiles,
                labels,
                gpus,
                engine,
                granted);
    }
}
