/// Carrel's environment on the machine: its installation, service account and native libraries. Start with
/// `StateDirectory`, which lists where state is stored, and `Privileges`, which drops root.
package org.carrel.server.host;
