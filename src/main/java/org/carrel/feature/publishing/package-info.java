/// Apps that users publish. `PublishedAppStore` holds their records on every node, `PublishedApps` changes them, and
/// `PublishedCatalog` offers them. A bundle goes from `ArchiveStore` through `BuildRunner` to a release, which
/// `ReleaseFetcher` copies to every node; `Deployments` tracks the progress. `build/` contains what R and Python need.
package org.carrel.feature.publishing;
