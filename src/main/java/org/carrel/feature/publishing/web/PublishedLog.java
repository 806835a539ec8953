package org.carrel.feature.publishing.web;

import java.util.List;

/// The status of a deployment and part of its log.
/// @param lines the log lines from the requested line onward
/// @param next the line number to request next; no more lines follow once the deployment has finished
public record PublishedLog(PublishedDeployment deployment, List<String> lines, int next) {}
