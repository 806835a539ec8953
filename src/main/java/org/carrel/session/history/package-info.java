/// Records what happened to this node's sessions. `SessionHistory` keeps the list of ended sessions, and
/// `SessionAuditor` writes each start and end to the audit log.
package org.carrel.session.history;
