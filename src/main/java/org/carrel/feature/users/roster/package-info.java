/// Class lists, as people and spreadsheets save them, and the users they make.
/// Begin with `Roster`.
package org.carrel.feature.users.roster;
