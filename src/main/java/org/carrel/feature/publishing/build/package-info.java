/// Builds a runnable release from a bundle's manifest and its R or Python packages. Start with `LocalToolchain`.
///
/// `PublishedKind` lists the kinds of apps, `RPackageResolver` chooses the source of each R package, and
/// `BuildStepRunner` runs publishers' code. The scripts are in `resources/feature/publishing/build/`.
package org.carrel.feature.publishing.build;
