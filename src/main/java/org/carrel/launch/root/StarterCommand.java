package org.carrel.launch.root;

import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.carrel.base.child.ChildProgram;

/// The command that runs the privileged starter's JVM under a supervising shell. The shell keeps running as root,
/// because Carrel drops root privileges and could not start the JVM again.
public final class StarterCommand {
    /// The system property that contains the path of the starter's AOT cache.
    static final String CACHE_PROPERTY = "carrel.starter.aot";
    /// The exit status with which the starter goes to sleep.
    static final int SLEEP_STATUS = 75;
    /// The line that the shell prints before it waits for a line on its standard input.
    public static final String ASLEEP = "carrel-starter-asleep";
    /// The line that the starter prints when it accepts requests.
    public static final String LISTENING = "carrel-starter-listening";
    /// The prefix of the line in which the starter reports why it exits.
    public static final String FAILED = "the privileged starter failed: ";

    public static final String SOCKET_PREFIX = "starter-";

    /// The name prefixes of the libraries that the starter uses.
    private static final List<String> LIBRARIES = List.of("slf4j-", "logback-", "jackson-");

    /// Restarts a killed starter after a second, and a sleeping starter on request. If waking fails, for example
    /// during an update of the JDK, the script waits for the next request. The copy of the code runs in `/`,
    /// because a JVM cannot start in a working directory that has been deleted.
    ///
    /// Two unlinked files contain the starter's settings (descriptor 3) and the location of its `StarterCodeCopy`
    /// (descriptor 4). If these files cannot be created, the starter runs once and never sleeps.
    private static final String SUPERVISOR_SCRIPT = """
            settings=$(mktemp /run/carrel-starter.XXXXXX 2>/dev/null) &&
                code=$(mktemp /run/carrel-starter.XXXXXX 2>/dev/null) || exec "$@" %1$s
            exec 3<>"$settings" 4<>"$code"
            rm -f "$settings" "$code"
            export %2$s=/proc/self/fd/4
            %3$s=/proc/self/fd/3 "$@" %1$s
            while
                status=$?
                { read -r copy && read -r cache && read -r jars; } </proc/self/fd/4 || copy=
                [ $status -ne 0 ] && kill -0 "$PPID" 2>/dev/null
            do
                [ $status -gt 128 ] || [ -n "$copy" ] || break
                [ $status -eq %5$d ] || sleep 1
                [ $status -gt 128 ] || { echo %6$s && read -r _; } || break
                [ -z "$copy" ] || cd /
                %4$s=/proc/self/fd/3 "$@" ${copy:+"$cache" -cp "$jars"} %1$s
            done
            [ -z "$copy" ] || { rm -rf "$copy"; rmdir "${copy%%/*}" 2>/dev/null; }
            """.formatted(
                    StarterMain.class.getName(),
                    StarterCodeCopy.VARIABLE,
                    StarterSettingsFile.SAVE_VARIABLE,
                    StarterSettingsFile.LOAD_VARIABLE,
                    SLEEP_STATUS,
                    ASLEEP);

    private static final List<String> JVM_OPTIONS = List.of(
            "-Xms8m",
            // A listing of 50,000 homes needs this room. The heap grows only when it is needed.
            "-Xmx256m",
            "-Xmn2m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            // Compiling code that runs only once took a quarter of the startup time.
            "-XX:CompileThresholdScaling=10",
            "-XX:+UseCompactObjectHeaders",
            "-XX:-UsePerfData",
            "-XX:+UnlockDiagnosticVMOptions",
            // Recorded profiles would start the compiler while the first request is waiting.
            "-XX:-AOTReplayTraining",
            // Each of these intervals wakes a thread.
            "-XX:TrimNativeHeapInterval=60000",
            "-XX:AsyncDeflationInterval=60000",
            "-XX:ServiceThreadCleanupInterval=60000",
            "--enable-native-access=ALL-UNNAMED");

    private StarterCommand() {}

    /// @param classPath Carrel's class path, of which the starter receives only the part that it needs
    /// @param options additional JVM options
    public static ChildProgram program(String classPath, List<String> options) {
        List<String> command =
                new ArrayList<>(List.of("/usr/bin/setsid", "/bin/sh", "-c", SUPERVISOR_SCRIPT, "carrel-starter"));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM_OPTIONS);
        command.addAll(options);
        command.addAll(List.of("-cp", neededPart(classPath)));
        // The starter's output passes through this process, because a hot restart can change this process's output
        // streams.
        return ChildProgram.of(command)
                .mergeErrors()
                .input(Redirect.PIPE)
                .environment(all -> all.keySet().removeIf(name -> !name.equals("TZ")))
                .variable("PATH", ChildProgram.SYSTEM_PATH)
                .variable("LC_ALL", locale())
                .variable("MALLOC_ARENA_MAX", "1");
    }

    /// Carrel's own code is either the first jar or a directory.
    private static String neededPart(String classPath) {
        List<String> needed = new ArrayList<>();
        for (String entry : classPath.split(":", -1)) {
            String name = entry.substring(entry.lastIndexOf('/') + 1);
            if (needed.isEmpty() || !name.endsWith(".jar") || LIBRARIES.stream().anyMatch(name::startsWith))
                needed.add(entry);
        }
        return String.join(":", needed);
    }

    /// Returns the locale in which the starter encodes file names and command arguments. The `carrel` script
    /// selects a locale that supports all characters.
    private static String locale() {
        String chosen = System.getenv("LC_ALL");
        return chosen == null || chosen.isEmpty() ? "C.UTF-8" : chosen;
    }

    /// Returns the JVM options for the privileged starter's ahead-of-time (AOT) cache. Carrel waits for the starter
    /// at every launch as root, and the cache shortens that wait.
    ///
    /// The starter has its own small cache. With Carrel's main cache, the starter would keep all of Carrel's
    /// classes in memory for as long as Carrel runs.
    public static List<String> cacheOptions() {
        String cache = System.getProperty(CACHE_PROPERTY);
        return cache == null
                ? List.of()
                : List.of(
                        "-Xlog:aot*=off",
                        "-Xlog:cds*=off",
                        "-XX:AOTCache=" + cache,
                        "-D" + CACHE_PROPERTY + "=" + cache);
    }

    /// Returns whether the Carrel process is running whose pid is part of the name, as in `starter-12.sock`.
    public static boolean hasLiveOwner(Path file) {
        String pid = file.getFileName().toString().replace(SOCKET_PREFIX, "").replace(".sock", "");
        return pid.matches("[0-9]{1,10}")
                && ProcessHandle.of(Long.parseLong(pid)).isPresent();
    }
}
