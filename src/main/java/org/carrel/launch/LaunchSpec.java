package org.carrel.launch;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.carrel.domain.app.Container;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;

/// Describes a workload to launch.
/// @param endpoint the address on which the workload must listen. For a Unix socket, the launcher creates a private
///     directory.
/// @param limits the resource limits, which are enforced if the machine supports them
public record LaunchSpec(
        SessionId id,
        Owner user,
        Program program,
        Endpoint endpoint,
        ResourceLimits limits,
        Options options,
        Storage storage) {
    /// Any user can read `argv` in /proc, and `environment` is part of the description of a container or a pod. Use
    /// `PrivateEnvironment` for secrets.
    /// @param argv the program and its arguments. No shell interprets them.
    /// @param directory the working directory, or an empty string for the session's own directory
    /// @param files the startup files by name. The launcher writes them to the session's directory, with mode
    ///     0400 and the session's user as owner.
    public record Program(
            List<String> argv, Map<String, String> environment, String directory, Map<String, String> files) {
        public Program {
            argv = List.copyOf(argv);
            environment = Map.copyOf(environment);
            files = Map.copyOf(files);
        }

        public Program withEnvironment(Map<String, String> other) {
            return new Program(argv, other, directory, files);
        }

        public Program plusFiles(Map<String, String> more) {
            Map<String, String> all = new HashMap<>(files);
            all.putAll(more);
            return new Program(argv, environment, directory, all);
        }

        /// @param wrapper a command that executes its remaining arguments
        public Program wrappedIn(String... wrapper) {
            return new Program(
                    Stream.concat(Stream.of(wrapper), argv.stream()).toList(), environment, directory, files);
        }
    }

    /// The settings that only some launchers use.
    /// @param account the system account that owns the workload, for a launcher that attaches to an existing server
    /// @param port the port on which the program listens in a private network. The launcher must relay connections
    ///     from `endpoint` to this port, or fail the launch.
    /// @param container the container to run in. An empty `argv` then selects the image's default command.
    /// @param labels at most 32, including the container's labels
    /// @param gpus the names of the GPUs that the workload may use. A process reads the names from its environment.
    /// @param engine present if the app runs on an engine
    public record Options(
            Optional<String> account,
            OptionalInt port,
            Optional<Container> container,
            Map<String, String> labels,
            List<String> gpus,
            Optional<EngineRequest> engine) {
        public static final Options NONE = new Options(
                Optional.empty(), OptionalInt.empty(), Optional.empty(), Map.of(), List.of(), Optional.empty());

        public Options {
            labels = Map.copyOf(labels);
            gpus = List.copyOf(gpus);
        }

        private Options withLabels(Map<String, String> others) {
            return new Options(account, port, container, others, gpus, engine);
        }
    }

    /// @param keepsFiles whether users store files with this app. If true, the session cannot start without the
    ///     user's home directory.
    /// @param folders the group folders that a local process may enter
    public record Storage(boolean keepsFiles, List<GroupFolder> folders) {
        public static final Storage NONE = new Storage(false, List.of());

        public Storage {
            folders = List.copyOf(folders);
        }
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
        this(id, user, new Program(argv, environment, directory, files), endpoint, limits, Options.NONE, Storage.NONE);
    }

    public LaunchSpec with(Program other) {
        return new LaunchSpec(id, user, other, endpoint, limits, options, storage);
    }

    public LaunchSpec with(ResourceLimits other) {
        return new LaunchSpec(id, user, program, endpoint, other, options, storage);
    }

    public LaunchSpec withLabels(Map<String, String> labels) {
        return new LaunchSpec(id, user, program, endpoint, limits, options.withLabels(labels), storage);
    }

    public LaunchSpec withFolders(List<GroupFolder> granted) {
        return new LaunchSpec(id, user, program, endpoint, limits, options, new Storage(storage.keepsFiles, granted));
    }
}
