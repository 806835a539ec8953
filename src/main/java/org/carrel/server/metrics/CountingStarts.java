package org.carrel.server.metrics;

import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.Outlook;
import org.carrel.domain.app.App;
import org.carrel.domain.session.SessionKey;
import org.carrel.session.Begun;
import org.carrel.session.SessionRequest;
import org.carrel.session.Starts;

/// Counts what is answered to those who ask for sessions, and changes nothing.
public final class CountingStarts implements Starts {
    private final Starts starts;
    private final Metrics metrics;

    public CountingStarts(Starts starts, Metrics metrics) {
        this.starts = starts;
        this.metrics = metrics;
    }

    @Override
    public Begun start(SessionRequest start) throws InterruptedException {
        Begun answer = starts.start(start);
        metrics.begun(answer);
        return answer;
    }

    @Override
    public Outlook outlook(SessionKey key, App app) {
        return starts.outlook(key, app);
    }

    @Override
    public boolean isTooLarge(App app) {
        return starts.isTooLarge(app);
    }

    @Override
    public void callOff(SessionKey key, RequestId ticket) {
        starts.callOff(key, ticket);
    }

    @Override
    public void leave(SessionKey key, RequestId ticket) {
        starts.leave(key, ticket);
    }
}
