/// How many rented machines a pool has, who gets which, and which are given back.
/// `PoolState` is what one controller knows; several may work at once, and none needs to know of the others.
package org.carrel.feature.pools.model;
