package org.carrel.feature.publishing.build;

import org.carrel.feature.publishing.service.PublishRefusal;

/// A job has failed by itself, within all bounds: the build may go on in another way.
final class JobFailure extends Exception {
    JobFailure(String sentence) {
        super(sentence);
    }

    PublishRefusal refusal() {
        return new PublishRefusal(400, String.valueOf(getMessage()));
    }
}
