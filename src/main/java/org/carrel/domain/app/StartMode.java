package org.carrel.domain.app;

/// Specifies how an app's sessions are started (docs/adr/0030).
public enum StartMode {
    /// Each session loads the app separately.
    ORDINARY,
    /// Behaves like `FORK` if forking does not change the isolation between users. Otherwise behaves like
    /// `ORDINARY`.
    AUTO,
    /// Sessions are forked from a parent process that has already loaded the app. If user isolation is enabled, all
    /// sessions run as the app's system user.
    FORK;

    public String word() {
        return name().toLowerCase(java.util.Locale.ROOT);
    }
}
