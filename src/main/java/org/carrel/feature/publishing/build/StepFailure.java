package org.carrel.feature.publishing.build;

import org.carrel.feature.publishing.service.PublishRefusal;

/// Thrown when a build step fails without exceeding any limit. The build may continue with an alternative approach.
final class StepFailure extends Exception {
    StepFailure(String message) {
        super(message);
    }

    PublishRefusal refusal() {
        return PublishRefusal.badRequest(String.valueOf(getMessage()));
    }
}
