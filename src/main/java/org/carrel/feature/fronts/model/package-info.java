/// Decides which replica gets a front's next client, and queues clients while all replicas are full. Start with
/// `BalancerState`.
package org.carrel.feature.fronts.model;
