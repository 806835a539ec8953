/// Apps that users publish. What is said of them lies in `PublishedAppStore` on every node, and is changed by
/// `PublishedApps`; `PublishedCatalog` offers them. A bundle goes from `ArchiveStore` through `Builds` to a release,
/// which `ReleaseKeeper` brings to every machine; `Deployments` follows it. What R and Python need is in `build/`.
package org.carrel.publish;
