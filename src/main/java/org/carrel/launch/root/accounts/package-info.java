/// Chooses each user's uid or system account, and runs programs with that user's privileges. Start with
/// `SessionAccounts` and `UserProgram`.
package org.carrel.launch.root.accounts;
