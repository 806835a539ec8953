/// What the ledger says of time: periods in which one session or rented machine was of one use and one user's.
/// `SessionPeriods` and `MachinePeriods` make them, `UsageAggregator` adds them up.
package org.carrel.feature.usage.model;
