/// The steps of a launch, and the interface through which features add their own. Start with `StartupStep`.
package org.carrel.session.agent.steps;
