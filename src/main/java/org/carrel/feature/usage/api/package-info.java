/// The parts of the usage ledger that other features may use. `UsageReports` creates reports, `MachineRuns` records
/// the use of pool machines, and `LedgerSnapshots` copies the ledger for backups.
package org.carrel.feature.usage.api;
