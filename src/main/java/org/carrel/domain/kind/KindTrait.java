package org.carrel.domain.kind;

/// A capability or requirement of an app kind that affects settings or placement.
public enum KindTrait {
    /// A process that has loaded the app can be forked (`start: fork`).
    FORKS,
    /// The program can start before its user is known, as the `warm` and `seats` settings require.
    STARTS_FOR_ANYBODY,
    /// Sessions belong to a system account or are shared by authorized users, so anonymous visitors cannot use the
    /// kind.
    NEEDS_ACCOUNT,
    /// Any user of the app can run arbitrary programs.
    RUNS_PROGRAMS,
    /// Sessions can belong to a server that is already running (`rserver`).
    ATTACHES,
    /// Users store files with this kind by default, so sessions run on the node that has the user's files.
    KEEPS_FILES,
    /// Sessions run in a private copy of the app's directory.
    RUNS_IN_WORKING_COPY,
    /// Apps can run in containers, in which case the programs installed on the machine are irrelevant.
    FITS_IN_CONTAINERS,
    /// The kind runs any container image for which no other kind is specified.
    RUNS_ANY_IMAGE,
    /// If an app has no command, the kind detects the framework from the app's files.
    DETECTS_FRAMEWORKS,
    /// The kind runs directories that contain `ShinyFiles`.
    RUNS_SHINY_FILES
}
