/// Notifies administrators by webhook or email. Start with `AlertsFeature`. `AlertNotifier` reports lasting alerts, and
/// `OutageNotifier` reports nodes that stop responding.
package org.carrel.feature.alerts;
