package org.carrel.domain.app;

import java.util.Map;

/// Of an app whose code is a user's, not an administrator's: its sessions get nothing of who uses them (docs/adr/0054).
/// @param guid    of the published app
/// @param release names the files and packages that its sessions begin with
/// @param secrets variables that only its sessions' own system users may read
public record Published(String guid, String release, Map<String, SecretValue> secrets) {
    public Published {
        secrets = Map.copyOf(secrets);
    }
}
