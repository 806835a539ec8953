package org.carrel.domain.kind;

/// A capability or requirement of an app kind that affects settings or placement.
public enum KindTrait {
    /// A process that has loaded the app can be forked (`start: fork`).
    FORKS,
    /// The program can start before its user is known, as the `warm` and `seats` settings require.
    STARTS_FOR_ANYBODY,
    /// Anonymous visitors cannot use this kind of app. Its sessions either belong to a system account or are shared
    /// among authorized users.
    NEEDS_ACCOUNT,
    /// Any user of the app can run arbitrary programs.
    RUNS_PROGRAMS,
    /// Sessions can belong to a server that is already running (`rserver`).
    ATTACHES,
    /// A stopped session saves its workspace in the user's home, and the next session with the same name restores it.
    SUSPENDS,
    /// By default, apps of this kind store the user's files. Their sessions therefore run on the node that has
    /// those files.
    KEEPS_FILES,
    /// Sessions run in a private copy of the app's directory.
    RUNS_IN_WORKING_COPY,
    /// Apps of this kind can run in containers. A container app does not depend on the programs that are installed
    /// on the node.
    FITS_IN_CONTAINERS,
    /// Docker does not run the image's `HEALTHCHECK`. The check cannot reach the session's socket, and its CPU usage
    /// could keep the session from becoming idle. Jupyter's images start Python every three seconds.
    SKIPS_HEALTH_CHECK,
    /// This is the default kind for an app that specifies a container image.
    RUNS_ANY_IMAGE,
    /// If an app has no command, the kind detects the framework from the app's files.
    DETECTS_FRAMEWORKS,
    /// The kind runs directories that contain `ShinyFiles`.
    RUNS_SHINY_FILES
}
