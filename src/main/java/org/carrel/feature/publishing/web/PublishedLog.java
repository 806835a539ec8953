package org.carrel.feature.publishing.web;

import java.util.List;

/// How far a deployment is.
/// @param lines of its log, from the one that was asked for
/// @param next  which to ask for the next time; there are no more when the deployment doesn't run
public record PublishedLog(PublishedDeployment deployment, List<String> lines, int next) {}
