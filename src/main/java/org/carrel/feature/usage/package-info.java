/// What must be known later: who did what, and who used what. Nothing here is needed to serve, and nothing
/// here stops anybody who serves.
package org.carrel.feature.usage;
