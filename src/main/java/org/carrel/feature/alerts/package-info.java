/// Tells administrators what happened to the machines of the cluster. `NodeAlarm` decides, `Notifier` sends.
package org.carrel.feature.alerts;
