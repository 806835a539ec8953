package org.carrel.publish.build;

import org.carrel.port.PublishRefusal;

/// A job has failed by itself, within all bounds: the build may go on in another way.
final class JobFailure extends Exception {
    JobFailure(String sentence) {
        super(sentence);
    }

    PublishRefusal refusal() {
        return new PublishRefusal(400, String.valueOf(getMessage()));
    }
}
