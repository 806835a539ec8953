/// From a bundle to what runs: its manifest, its packages, and how each kind of app starts. Begin at `LocalToolchain`;
/// `PublishedKind` is the table of kinds, `RPackageResolver` decides where each package comes from, `BuildJobRunner`
/// runs publishers' code. The scripts are in `resources/feature/publishing/build/`.
package org.carrel.feature.publishing.build;
