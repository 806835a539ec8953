/// Starts processes before a user asks for them. `WarmSessionSupervisor` maintains the warm sessions, and
/// `ForkParentSupervisor` maintains the parents from which sessions are forked.
package org.carrel.session.agent.warm;
