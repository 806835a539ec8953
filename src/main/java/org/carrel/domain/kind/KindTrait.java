package org.carrel.domain.kind;

/// What one app kind can or needs and others don't, as far as settings and placement ask for it.
public enum KindTrait {
    /// `start: fork`: one that has loaded the app can be copied
    FORKS,
    /// its program needn't know at its start whose it is: `warm` and `seats`
    STARTS_FOR_ANYBODY,
    /// its sessions belong to an account of the machine, or are shared by those who may: nothing for visitors
    NEEDS_ACCOUNT,
    /// whoever opens it can run any program
    RUNS_PROGRAMS,
    /// `rserver`: its sessions may be those of a server that runs already
    ATTACHES,
    /// users keep files with it, unless an app says otherwise: it runs where their files are
    KEEPS_FILES,
    /// its sessions run in a private copy of the app's directory
    RUNS_IN_WORKING_COPY,
    /// its apps may come in containers; the machine's own programs don't matter then
    FITS_IN_CONTAINERS,
    /// it runs whatever an image holds, where no other kind is named
    RUNS_ANY_IMAGE,
    /// without a command, it detects the framework of an app from its files
    DETECTS_FRAMEWORKS,
    /// it runs the directories in which `ShinyFiles` are found
    RUNS_SHINY_FILES
}
