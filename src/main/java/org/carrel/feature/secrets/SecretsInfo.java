package org.carrel.feature.secrets;

import java.time.Instant;
import java.util.List;

/// The names of a user's secrets, and the editors that the user may start. It never contains a value.
public record SecretsInfo(List<SecretInfo> secrets, List<SecretEditorInfo> editors) {
    public record SecretInfo(String name, Instant changed) {}

    /// @param delivery `always`, `if-approved`, `admins-enter` or `unsupported`
    /// @param approved whether the user has approved the editor, which matters only for `if-approved`
    /// @param receives whether new sessions and jobs receive the secrets
    public record SecretEditorInfo(String app, String title, String delivery, boolean approved, boolean receives) {}
}
