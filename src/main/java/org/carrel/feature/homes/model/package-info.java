/// Decisions about homes and their replicas. `HomeCheck` decides whether a home may be used and replicated, and
/// `StoredCopyDecision` decides what happens to a misplaced copy.
package org.carrel.feature.homes.model;
