package org.carrel.launch;

/// What the agent and the privileged starter must agree on about working copies (docs/adr/0062).
public final class WorkingCopyRules {
    /// The name of the startup file that makes a session run in a working copy of the app's files.
    public static final String SCRIPT = "copy.pl";
    /// The maximum number of written files kept for one session.
    public static final int MAX_FILES = 5000;
    /// The maximum number of written bytes kept for one session.
    public static final int MAX_BYTES = 64 << 20;

    private WorkingCopyRules() {}
}
