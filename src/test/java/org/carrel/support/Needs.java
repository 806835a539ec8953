package org.carrel.support;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/// Marks a test that needs another program or a privilege. If that is missing, the test is skipped with the reason, or
/// fails with `./carrel test --require-all`. The annotation also tags the test `real`, which puts it into the full
/// tier.
@Tag("real")
@Inherited
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(NeedsCondition.class)
public @interface Needs {
    Thing[] value();

    enum Thing {
        R("R with the shiny package"),
        RMARKDOWN("R with the rmarkdown package, and pandoc"),
        JUPYTER("jupyter-notebook with the R kernel"),
        RSERVE("R with the Rserve package"),
        RSCONNECT("R with the rsconnect package"),
        RSCLIENT("R with the RSclient package"),
        PERL_RSERVE("Perl with Statistics::R::IO"),
        ROOT("root"),
        NAMESPACES("permission to create network namespaces"),
        FUSE("/dev/fuse and permission to create namespaces"),
        LOOP_DEVICE("loop devices, mkfs.ext4 and permission to create namespaces"),
        CGROUPS("writable control groups with memory limits"),
        SYSTEMD("systemd and systemd-analyze (installed, not running)"),
        BOOT("root, systemd, D-Bus and user-mode-linux"),
        IPTABLES("iptables"),
        NFTABLES("nftables"),
        FAKETIME("libfaketime"),
        NGINX("nginx"),
        APACHE("Apache"),
        HAPROXY("HAProxy"),
        PERL("Perl"),
        PYTHON("Python"),
        PIP("Debian's pip package"),
        VENV("Debian's venv package"),
        DJANGO("Debian's Django package"),
        WERKZEUG("Debian's Werkzeug package"),
        GIT("Git"),
        SSH_SERVER("dropbear and ssh"),
        RSYNC("rsync"),
        AGE("age"),
        STRACE("strace"),
        POSTGRES("the PostgreSQL server programs"),
        SLAPD("the OpenLDAP server"),
        PEBBLE("the ACME test server pebble"),
        DOCKER("root, dockerd, docker-registry and a static busybox"),
        CHROMIUM("Chromium"),
        NPM("Node.js and npm");

        /// Completes the sentence "The test requires …".
        final String description;

        Thing(String description) {
            this.description = description;
        }
    }
}
