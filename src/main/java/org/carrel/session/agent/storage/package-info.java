/// The files in which the agent keeps its sessions and its metadata across a restart. Start with `SessionJournal` and
/// `SessionRecord`.
package org.carrel.session.agent.storage;
