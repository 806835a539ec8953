/// Detects the kind of app in a directory, and describes it in a `manifest.json` as the clients of Posit Connect do.
/// `Bundle` is what `carrel publish` uploads. `DirectoryManifest` describes an app that is already on the server.
package org.carrel.config.detection;
