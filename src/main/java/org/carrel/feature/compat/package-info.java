/// Serves the APIs of ShinyProxy, Maât and the Raspberry Pi cluster, so that their clients keep working. Start with
/// `CompatibilityFeature`. Posit Connect's API is in `feature.publishing`, and the API for Open Foris Arena is in
/// `feature.pools`.
package org.carrel.feature.compat;
