package org.carrel.server.command;

import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/// Generates the service file that starts Carrel at boot: either a systemd unit or an init script. The systemd unit
/// also restarts Carrel after a crash. A marker near the top of each file shows that Carrel wrote it.
///
/// Sources: systemd.service(5), systemd.kill(5), systemd.exec(5), systemd.resource-control(5); LSB 5.0, "Comment
/// Conventions for Init Scripts".
/// @param program the path of the `carrel` script
/// @param settings the settings file, or empty for the default location
/// @param javaHome the JDK to use, or empty to let the `carrel` script find a JDK each time it runs
record ServiceUnit(Path program, Optional<Path> settings, Optional<Path> javaHome) {
    static final String MARKER = "# Written by `carrel service install`";

    /// Matches absolute paths that need no quoting in a systemd unit or a shell script.
    private static final Pattern SAFE_PATH = Pattern.compile("/[A-Za-z0-9._/+@-]*");

    /// The Linux capabilities that the unit drops, because Carrel does not need them. Sessions lose them too.
    private static final String UNUSED_CAPABILITIES = "CAP_SYS_MODULE CAP_SYS_BOOT CAP_SYS_TIME CAP_SYS_RAWIO"
            + " CAP_SYSLOG CAP_MAC_ADMIN CAP_MAC_OVERRIDE CAP_AUDIT_CONTROL CAP_LINUX_IMMUTABLE";

    /// @throws IllegalArgumentException if a path contains a character that would need quoting
    ServiceUnit {
        requireSafePath(program, "the program");
        settings.ifPresent(path -> requireSafePath(path, "the settings file"));
        javaHome.ifPresent(path -> requireSafePath(path, "CARREL_JAVA_HOME"));
    }

    String systemd() {
        return """
                %s. To customize this unit, run: systemctl edit carrel
                [Unit]
                Description=Carrel, per-user R and Python sessions
                Documentation=file://%s/docs/guide/install.md
                Wants=network-online.target
                After=network-online.target remote-fs.target nss-user-lookup.target
                # Retry forever, because a full disk or a missing mount may be temporary.
                StartLimitIntervalSec=0

                [Service]
                Type=exec
                # --take-over: if Carrel was already started by hand or by `carrel upgrade`, take over its connections.
                # env: SELinux chooses a service's domain by the label of its first program. With the label of a file
                # in /usr/lib, the service would stay in systemd's own domain, where Java cannot run.
                ExecStart=/usr/bin/env %s up --take-over%s
                SyslogIdentifier=carrel
                # `systemctl reload carrel` replaces the running process with the installed version and reports the new
                # main PID. Other processes must not report a main PID, because sessions may run in this control group.
                ExecReload=/usr/bin/env /bin/sh -c \\
                    'said=$$(%s upgrade%s) || { echo "$$said"; exit 1; }; echo "$$said"; \\
                    new=$${said%%%%%%%% took over from *}; exec systemd-notify "MAINPID=$${new##*carrel: }"'
                NotifyAccess=exec
                %sEnvironmentFile=-/etc/default/carrel
                WorkingDirectory=/
                Restart=always
                RestartSec=2
                SuccessExitStatus=143
                # Also applies to a reload. Carrel itself ends a reload that makes no progress, so this is a last resort.
                TimeoutStartSec=3600
                TimeoutStopSec=90

                # Sessions keep running when Carrel stops. Each session has its own scope in carrel.slice (with cgroup v1,
                # a child group of this service). systemd must therefore stop only Carrel's main process, and must not
                # stop the service when the kernel kills a session that is out of memory.
                KillMode=process
                OOMPolicy=continue
                Delegate=yes
                OOMScoreAdjust=-500
                TasksMax=infinity
                LimitNOFILE=1048576

                # Do not add more sandboxing: every restriction also applies to sessions. PrivateTmp and Protect...
                # create a new mount namespace at each start, which sessions that are already running would not share.
                NoNewPrivileges=yes
                CapabilityBoundingSet=~%s

                [Install]
                WantedBy=multi-user.target
                """.formatted(
                        MARKER,
                        program.getParent(),
                        program,
                        configArgument(),
                        program,
                        configArgument(),
                        javaHome.map(home -> "Environment=CARREL_JAVA_HOME=" + home + "\n")
                                .orElse(""),
                        UNUSED_CAPABILITIES);
    }

    /// Returns the LSB init script. Unlike systemd, an init script cannot restart Carrel after a crash.
    String initScript() {
        return """
                #!/bin/sh
                ### BEGIN INIT INFO
                # Provides:          carrel
                # Required-Start:    $remote_fs $network $named
                # Required-Stop:     $remote_fs $network
                # Should-Start:      $time
                # Default-Start:     2 3 4 5
                # Default-Stop:      0 1 6
                # Short-Description: Carrel, per-user R and Python sessions
                # Description:       Sessions keep running when Carrel stops, and are adopted at the next start.
                ### END INIT INFO
                %s
                program=%s
                pidfile=${CARREL_PIDFILE:-/run/carrel.pid}
                log=${CARREL_LOGFILE:-/var/log/carrel.log}
                %sset -a
                [ ! -r /etc/default/carrel ] || . /etc/default/carrel
                set +a

                # Check that the PID still belongs to Carrel and has not been reused by another process.
                running() {
                    pid=$(cat "$pidfile" 2>/dev/null) && [ -n "$pid" ] && kill -0 "$pid" 2>/dev/null &&
                        tr '\\0' ' ' <"/proc/$pid/cmdline" | grep -q ' up --take-over'
                }
                start() {
                    if running; then echo "carrel is running, process $pid"; return 0; fi
                    # The background job keeps its PID as it executes setsid, the carrel script and finally java.
                    before=$(wc -c 2>/dev/null <"$log") || before=0
                    cd / && setsid "$program" up --take-over%s >>"$log" 2>&1 </dev/null &
                    begun=$!
                    echo "$begun" >"$pidfile"
                    # Carrel prints its address when it is ready. Wait until it has printed nothing for 15 minutes.
                    left=900 previous=
                    while [ "$left" -gt 0 ]; do
                        sleep 1
                        # cmdline is empty once the process has exited; by then, its last output is in the log.
                        alive=$(tr -d '\\0' 2>/dev/null <"/proc/$begun/cmdline")
                        said=$(tail -c "+$((before + 1))" "$log")
                        case $said in *'Carrel is at '* | *' took over from '*) return 0 ;; esac
                        if [ -z "$alive" ]; then
                            rm -f "$pidfile"
                            echo "carrel did not start; see $log, which ends with:" >&2
                            echo "$said" | tail -n 3 >&2
                            return 1
                        fi
                        [ "$said" = "$previous" ] || left=900 previous=$said
                        left=$((left - 1))
                    done
                    echo "carrel, process $begun, is not ready yet; see $log" >&2
                    return 1
                }
                stop() {
                    running || return 0
                    kill "$pid"
                    left=90
                    while running && [ "$left" -gt 0 ]; do sleep 1; left=$((left - 1)); done
                    ! running || { echo "carrel, process $pid, has not stopped yet" >&2; return 1; }
                    rm -f "$pidfile"
                }
                case ${1:-} in
                start) start ;;
                stop) stop ;;
                restart) stop && start ;;
                reload | force-reload)
                    running || { echo 'carrel is not running' >&2; exit 7; }
                    said=$("$program" upgrade%s 2>&1) || { echo "$said" >&2; exit 1; }
                    echo "$said"
                    new=$(echo "$said" | sed -n 's/^carrel: \\([0-9][0-9]*\\) took over from .*/\\1/p')
                    [ -z "$new" ] || echo "$new" >"$pidfile"
                    ;;
                status)
                    if running; then echo "carrel is running, process $pid"; else echo 'carrel is not running'; exit 3; fi
                    ;;
                *)
                    echo "usage: $0 start|stop|restart|reload|force-reload|status" >&2
                    exit 2
                    ;;
                esac
                """.formatted(
                MARKER,
                program,
                javaHome.map(home -> "export CARREL_JAVA_HOME=" + home + "\n").orElse(""),
                configArgument(),
                configArgument());
    }

    private String configArgument() {
        return settings.map(path -> " --config " + path).orElse("");
    }

    private static void requireSafePath(Path path, String description) {
        if (!SAFE_PATH.matcher(path.toString()).matches())
            throw new IllegalArgumentException(
                    "cannot install the service because the path of " + description + " (\"" + path
                            + "\") contains unsupported characters. Only letters, digits and `. _ / +"
                            + " @ -` are allowed. Move the file, for example to /opt/carrel");
    }
}
