package org.carrel.support;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/// A test that needs something real. Without it the test is skipped and says so; with `-Dcarrel.require=all`, as CI
/// runs, it fails instead: nothing is silently left out. It is tagged `real` by this, so that `./carrel test --quick`
/// leaves it out.
@Tag("real")
@Inherited
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(NeedsCondition.class)
public @interface Needs {
    Thing[] value();

    enum Thing {
        /// R with the package shiny
        R,
        /// R with the package rmarkdown, and pandoc
        RMARKDOWN,
        /// jupyter-notebook with the R kernel
        JUPYTER,
        /// R with the package Rserve
        RSERVE,
        /// R with the package rsconnect
        RSCONNECT,
        /// R with the package RSclient
        RSCLIENT,
        /// Perl with Statistics::R::IO
        PERL_RSERVE,
        /// to be root
        ROOT,
        /// root that may make network namespaces
        NAMESPACES,
        /// the same, and /dev/fuse, for a disk that hangs
        FUSE,
        /// control groups that limit memory and that this user may write
        CGROUPS,
        /// systemd and systemd-analyze; it needn't run the machine
        SYSTEMD,
        /// root, systemd with its bus, and the kernel of user-mode-linux to boot it
        BOOT,
        /// to lose packets in a namespace
        IPTABLES,
        /// libfaketime, to set one program's clock
        FAKETIME,
        NGINX,
        /// its program, of any way to install it
        APACHE,
        HAPROXY,
        PERL,
        PYTHON,
        /// with the Python that Debian packages it for
        DJANGO,
        GIT,
        /// dropbear and ssh
        SSH_SERVER,
        RSYNC,
        STRACE,
        /// its programs, of any version; its service needn't run
        POSTGRES,
        /// OpenLDAP's server; its service needn't run
        SLAPD,
        /// root, and a Docker Engine to be started: dockerd, its client, a registry and a static busybox
        DOCKER,
        CHROMIUM,
        /// Node, and npm with a registry
        NPM
    }
}
