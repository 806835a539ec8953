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

/// Describes a workload to launch. `argv` and `environment` must not contain secrets, because both are visible in
/// /proc.
/// @param argv the program and its arguments, which no shell interprets
/// @param directory the working directory, or an empty string for the session's own directory
/// @param endpoint the address on which the workload must listen. For a Unix socket, the launcher creates a private
///     directory
/// @param files the startup files by name, which are written to the session's directory with mode 0400 and are owned by
///     its user
/// @param limits the resource limits, which are enforced where the machine supports it
/// @param account the system account that owns the workload, if the launcher only attaches to an existing server
/// @param port the port on which the program listens in a private network. The launcher relays the endpoint's socket to
///     this port, or fails if it cannot
/// @param container the container to run in. With a container, an empty `argv` selects the image's default command
/// @param keepsFiles whether the user stores files with the app, so that the session cannot start without the user's
///     home
/// @param labels labels for launchers that support them. Together with the container's labels, at most 32 are allowed
/// @param gpus the names of the GPUs that the workload may use, which a process finds in its environment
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
        List<String> gpus) {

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
                List.of());
    }

    public LaunchSpec {
        argv = List.copyOf(argv);
        environment = Map.copyOf(environment);
        files = Map.copyOf(files);
        labels = Map.copyOf(labels);
        gpus = List.copyOf(gpus);
    }
}
