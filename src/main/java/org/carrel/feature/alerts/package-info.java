/// Notifies administrators by webhook or email when a node stops responding. Start with `AlertsFeature`.
/// `NodeOutageDetector` decides what to report, and `Notifier` sends the notification.
package org.carrel.feature.alerts;
