/// Configures Carrel's log, and formats its lines as plain text or JSON. Start with `Logging`.
package org.carrel.base.logging;
