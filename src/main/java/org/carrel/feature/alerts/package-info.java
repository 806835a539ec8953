/// Tells administrators what happened to the machines of the cluster. `NodeOutageDetector` decides, `Notifier` sends.
package org.carrel.feature.alerts;
