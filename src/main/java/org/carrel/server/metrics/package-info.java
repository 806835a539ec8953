/// Numbers for Prometheus, health checks, and the format of log lines.
/// `Metrics` names what is counted.
package org.carrel.server.metrics;
