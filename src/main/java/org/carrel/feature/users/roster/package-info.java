/// Parses class lists that were typed by hand or saved from a spreadsheet, and derives users from them. Start with
/// `Roster`.
package org.carrel.feature.users.roster;
