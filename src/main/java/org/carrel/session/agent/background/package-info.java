/// Admits and counts the builds, runs and downloads that share the node's memory with sessions.
package org.carrel.session.agent.background;
