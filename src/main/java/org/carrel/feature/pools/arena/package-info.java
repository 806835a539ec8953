/// The API of the Open Foris RStudio pool service, which Arena calls. `ArenaPoolApi` serves `POST /pool`, and
/// docs/guide/pools.md lists the commands.
package org.carrel.feature.pools.arena;
