/// Records who used which app and for how long, and reports that usage. Start with `UsageFeature` and `UsageLedger`.
/// Each node writes its own `LocalLedger`, and a failure to record usage does not interrupt sessions.
package org.carrel.feature.usage;
