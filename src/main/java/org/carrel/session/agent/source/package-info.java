/// Downloads the files of apps, and detects when these files change. Start with `DownloadingAppCatalog` and
/// `AppFingerprint`.
package org.carrel.session.agent.source;
