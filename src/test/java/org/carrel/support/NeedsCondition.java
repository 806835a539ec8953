package org.carrel.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

final class NeedsCondition implements ExecutionCondition {
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        var needs = AnnotationSupport.findAnnotation(context.getElement(), Needs.class);
        if (needs.isEmpty()) return ConditionEvaluationResult.enabled("needs nothing");
        List<String> missing = new ArrayList<>();
        for (Thing thing : needs.get().value()) if (!isAvailable(thing)) missing.add(thing.description);
        if (missing.isEmpty()) return ConditionEvaluationResult.enabled("everything is here");
        String message = "requires " + String.join(" and ", missing);
        if ("all".equals(System.getProperty("carrel.require"))) throw new AssertionError(message);
        return ConditionEvaluationResult.disabled(message);
    }

    private static boolean isAvailable(Thing thing) {
        return switch (thing) {
            case R -> hasPackage("shiny");
            case RMARKDOWN -> hasPackage("rmarkdown") && exists("/usr/bin/pandoc");
            case RSERVE -> hasPackage("Rserve");
            case RSCONNECT -> hasPackage("rsconnect");
            case RSCLIENT -> hasPackage("RSclient");
            case PERL_RSERVE -> exists("/usr/share/perl5/Statistics/R/IO/Rserve.pm");
            case JUPYTER -> exists("/usr/bin/jupyter-notebook") && exists("/usr/share/jupyter/kernels/ir");
            case ROOT -> {
                try {
                    yield (int) Files.getAttribute(Path.of("/proc/self/stat"), "unix:uid") == 0;
                } catch (IOException e) {
                    yield false;
                }
            }
            case NAMESPACES -> mayUnshare();
            case FUSE -> isAvailable(Thing.NAMESPACES) && exists("/dev/fuse");
            case LOOP_DEVICE ->
                isAvailable(Thing.NAMESPACES) && exists("/dev/loop-control") && exists("/sbin/mkfs.ext4");
            case CGROUPS -> {
                try {
                    yield ProcessLauncher.memoryLimitProblem().isEmpty();
                } catch (IOException e) {
                    yield false;
                }
            }
            case SYSTEMD -> exists("/usr/lib/systemd/systemd") && exists("/usr/bin/systemd-analyze");
            case BOOT ->
                isAvailable(Thing.NAMESPACES)
                        && isAvailable(Thing.SYSTEMD)
                        && Stream.of(BootedLinux.KERNEL, "/usr/bin/dbus-daemon", "/usr/bin/curl", "/usr/sbin/mkfs.ext4")
                                .allMatch(NeedsCondition::exists);
            case NFTABLES -> exists("/usr/sbin/nft");
            case IPTABLES -> exists("/usr/sbin/iptables");
            case FAKETIME ->
                Stream.of("x86_64", "aarch64").anyMatch(cpu -> exists("/usr/lib/" + cpu + "-linux-gnu/faketime"));
            case NGINX -> exists("/usr/sbin/nginx");
            case APACHE -> exists("/usr/sbin/apache2");
            case HAPROXY -> exists("/usr/sbin/haproxy");
            case PERL -> exists("/usr/bin/perl");
            case PYTHON -> exists("/usr/bin/python3");
            case VENV ->
                Stream.of(11, 12, 13, 14).anyMatch(minor -> exists("/usr/lib/python3." + minor + "/ensurepip"));
            case PIP -> exists("/usr/lib/python3/dist-packages/pip");
            case DJANGO -> exists("/usr/lib/python3/dist-packages/django");
            case WERKZEUG -> exists("/usr/lib/python3/dist-packages/werkzeug");
            case GIT -> exists("/usr/bin/git");
            case SSH_SERVER -> exists("/usr/sbin/dropbear") && exists("/usr/bin/ssh");
            case RSYNC -> exists("/usr/bin/rsync");
            case AGE -> exists("/usr/bin/age");
            case STRACE -> exists("/usr/bin/strace");
            case POSTGRES -> Postgres.isInstalled();
            case PEBBLE -> exists(Pebble.PROGRAM);
            case SLAPD -> exists(Slapd.PROGRAM);
            case DOCKER ->
                isAvailable(Thing.NAMESPACES)
                        && Stream.of(Dockerd.PROGRAM, Dockerd.REGISTRY_PROGRAM, Dockerd.BUSYBOX)
                                .allMatch(NeedsCondition::exists);
            case CHROMIUM -> exists("/usr/bin/chromium");
            case NPM -> exists("/usr/bin/npm");
        };
    }

    private static boolean hasPackage(String name) {
        return exists("/usr/bin/R")
                && Stream.of("/usr/lib/R/site-library", "/usr/lib/R/library", "/usr/local/lib/R/site-library")
                        .anyMatch(library -> exists(library + "/" + name));
    }

    private static boolean mayUnshare() {
        try {
            return exists("/usr/sbin/ip")
                    && new ProcessBuilder("unshare", "--net", "true")
                                    .redirectErrorStream(true)
                                    .start()
                                    .waitFor()
                            == 0;
        } catch (IOException none) {
            return false;
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static boolean exists(String path) {
        return Files.exists(Path.of(path));
    }
}
