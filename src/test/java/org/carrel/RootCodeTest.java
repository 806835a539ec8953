package org.carrel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.StringEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Lists everything that the two JVMs which stay root can reach (docs/adr/0107). Before you add to a list, read the
/// new code as code that runs as root on untrusted input.
class RootCodeTest {
    /// The starter's classes outside `launch/root` and `launch/protocol`, by package.
    private static final String SHARED_CLASSES = """
        base: Alert AlertType BulkInputStream Closer Digests KeyedPermits MachineMemory SizeWarning Threads
        base: Cadence Loop LoopFailures LoopGuard Trigger
        base/child: ChildProgram ChildTimeoutException OutputLines
        base/file: AtomicFile Durable FileModes FileTimeoutException FileTimeouts MountPoints WriteFault
        base/http/client: ChannelTimeoutInputStream ChunkedBody ChunkedOutput HttpExchange ServerAddress
        base/http/client: StreamingRequestBody
        base/logging: JsonLogEncoder LogbackSetup Logging PlainLogEncoder StartupHeartbeatLogFilter
        domain: Excerpts Require
        domain/app: Container
        domain/home: HomeContents HomeLabel Lineage SnapshotRetention StoredCopy
        domain/machine: Endpoint MemoryUse NodeName ResourceLimits SwapSpace
        domain/session: Handle MemoryCounters MemoryKill SessionId Workspace
        domain/text: InvalidInput Message
        domain/user: AccountId Owner SystemAccountMapping UidRange UserId Visitor
        launch: Cgroup CgroupWriter ContainerHost ContainerSpec ForkingServers GroupFolder LaunchException
        launch: LocalProcesses MemoryRules PortRelay RSessionProperties Signal Usage UserHomes WorkingCopyRules
        launch: NamedUsersFile SharedTmp ShellScript WorkspaceScript
        launch/inside: TerminalCommands
        launch/storage: FileWorkers FolderCheck FormerCopies HomeFiles LabelHeader ReplicaFiles StoredCopies
        """;

    private static final Reach starter = new Reach();

    @BeforeAll
    static void followTheStarter() throws IOException {
        starter.addPackage("launch/root");
        starter.addPackage("launch/protocol");
        starter.add("base/logging/LogbackSetup"); // Logback finds this class in META-INF/services.
    }

    @Test
    void the_starter_reaches_only_the_listed_classes() {
        List<String> listed = SHARED_CLASSES
                .lines()
                .map(line -> line.split(":? "))
                .flatMap(names -> Stream.of(names).skip(1).map(name -> names[0] + "/" + name))
                .toList();
        assertThat(starter.classes)
                .filteredOn(name -> !name.matches("launch/(root|protocol)/.*"))
                .containsExactlyInAnyOrderElementsOf(listed);
    }

    /// `StarterCommand` puts no other library on the starter's class path.
    @Test
    void the_starter_uses_only_logging_and_json_libraries() {
        assertThat(starter.libraries).containsExactly("ch/qos", "com/fasterxml", "org/slf4j");
    }

    @Test
    void the_starter_runs_only_the_listed_script_files() {
        assertThat(starter.scriptFiles)
                .containsExactlyInAnyOrder(
                        // These run as root.
                        "close-group.pl",
                        "session.py",
                        // These run as the owner of the files.
                        "changed-originals.pl",
                        "collect.pl",
                        "copy.pl",
                        "editor-state.pl",
                        "files.pl",
                        "hidden-changes.pl",
                        "unshare.pl",
                        "workspace.sh");
    }

    @Test
    void only_the_listed_classes_of_the_starter_name_an_interpreter() {
        assertThat(starter.interpreterCallers).containsExactlyInAnyOrder("""
            AsideDirectories FileWorkerProcess FolderFiles LocalCgroupWriter PamSession PasswdOverlay PerlScript
            RSessions ReplicaDirectory RsyncReplicas Spawn StaleDirectoryCleaner StarterCommand StorageTrial
            SystemAccounts TerminalCommands TmpfsMounts UidCleanup UserFileDeleter
            HomeFingerprint HomeInspection
            """.split("\\s"));
    }

    /// The name `PamMain` is part of the command that the shell of a released Carrel runs.
    @Test
    void the_pam_helper_uses_only_its_own_package_and_the_jdk() throws IOException {
        Reach helper = new Reach();
        helper.add("auth/pam/PamMain");
        assertThat(helper.classes).contains("auth/pam/LibPam").allMatch(name -> name.matches("auth/pam/\\w+"));
        assertThat(helper.libraries).isEmpty();
        assertThat(helper.interpreterCallers).isEmpty();
    }

    /// What the added classes refer to, directly or not. A class counts as a whole, with its nested classes.
    private static final class Reach {
        private static final String CARREL = "org/carrel/";
        private static final Path COMPILED = Path.of("target/classes", CARREL);

        final Set<String> classes = new TreeSet<>();
        final Set<String> libraries = new TreeSet<>();
        final Set<String> scriptFiles = new TreeSet<>();
        final Set<String> interpreterCallers = new TreeSet<>();
        private final Set<String> visited = new TreeSet<>();

        /// Adds the package and its subpackages.
        void addPackage(String name) throws IOException {
            try (Stream<Path> files = Files.walk(COMPILED.resolve(name))) {
                for (Path file : files.toList())
                    if (file.toString().endsWith(".class"))
                        add(COMPILED.relativize(file).toString().replace(".class", ""));
            }
        }

        void add(String name) throws IOException {
            if (!visited.add(name)) return;
            String topLevel = name.replaceFirst("\\$.*", "");
            classes.add(topLevel);
            ClassModel model = ClassFile.of().parse(COMPILED.resolve(name + ".class"));
            for (var entry : model.constantPool())
                if (entry instanceof StringEntry text) addText(topLevel, lastPart(text.stringValue()));
            for (String type : ArchitectureTest.usedTypes(model)) {
                if (type.startsWith(CARREL)) add(type.substring(CARREL.length()));
                else if (type.contains("/") && !type.matches("(javax?|jdk|org/jspecify)/.*"))
                    libraries.add(type.replaceFirst("(\\w+/\\w+).*", "$1"));
            }
        }

        private void addText(String owner, String fileName) {
            if (fileName.matches("[\\w-]+\\.(sh|pl|py|R)")) scriptFiles.add(fileName);
            if (fileName.matches("sh|bash|perl|python3")) interpreterCallers.add(lastPart(owner));
        }

        private static String lastPart(String path) {
            return path.substring(path.lastIndexOf('/') + 1);
        }
    }
}
