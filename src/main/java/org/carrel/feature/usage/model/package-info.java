/// Divides the lifetime of a session or pool machine into periods that each have one user and one type of use.
/// `SessionPeriods` and `MachinePeriods` create the periods, and `UsageAggregator` adds them up.
package org.carrel.feature.usage.model;
