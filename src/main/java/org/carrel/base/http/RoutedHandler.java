package org.carrel.base.http;

import java.io.IOException;
import java.util.Optional;

/// A handler that serves only the routes in its table, so that each request is checked against an access rule.
public interface RoutedHandler extends Handler {
    Routes routes();

    /// The error response to a request that matches no route.
    Answer unrouted(Request request);

    @Override
    default Answer answer(Request request) throws IOException, InterruptedException {
        Optional<Answer> answer = routes().answer(request);
        return answer.isPresent() ? answer.get() : unrouted(request);
    }
}
