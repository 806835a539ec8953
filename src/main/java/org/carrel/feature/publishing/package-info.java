/// Lets users upload, build and deploy their own apps. Start with `PublishingFeature`. An upload arrives through
/// `connect` or `web`, and takes these steps:
///
/// 1. `PublishedApps` checks permissions and changes the app's record, which `PublishedAppStore` keeps on every node.
/// 2. `BundleArchive` validates the bundle, and `SharedContent` stores it.
/// 3. `Deployments` chooses a node for the build and tracks the progress.
/// 4. On that node, `BuildRunner` builds a release with `LocalToolchain`, which runs each step under a single-use
///    account. `TrialStart` checks that a real session responds.
/// 5. `ReleaseDistribution` makes each other node's `ReleaseInstaller` download the release.
/// 6. `PublishedCatalog` offers the live version to new sessions.
package org.carrel.feature.publishing;
