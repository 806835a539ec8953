/// Decides how many machines a pool has, which user gets each machine, and which machines to terminate. Start with
/// `PoolState`, the state of one controller. Several controllers can manage the same pool without coordination.
package org.carrel.feature.pools.model;
