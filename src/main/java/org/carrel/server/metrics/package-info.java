/// Prometheus metrics and health checks. `Metrics` defines the metrics, and `OpsHandler` serves the endpoints.
package org.carrel.server.metrics;
