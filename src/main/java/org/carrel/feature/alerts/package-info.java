/// Notifies administrators by webhook or email. Start with `AlertsFeature`. `AlertNotifier` reports lasting alerts, and
/// the outages that `NodeOutageDetector` finds.
package org.carrel.feature.alerts;
