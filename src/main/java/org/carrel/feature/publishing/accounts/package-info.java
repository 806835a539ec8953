/// Resolves the names under which accounts are listed as owners and viewers of published apps. The only class is
/// `ListedAccounts`.
package org.carrel.feature.publishing.accounts;
