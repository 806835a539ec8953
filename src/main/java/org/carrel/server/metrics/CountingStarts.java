package org.carrel.server.metrics;

import java.util.Optional;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.StartOutlook;
import org.carrel.domain.app.App;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.session.SessionRequest;
import org.carrel.session.StartResult;
import org.carrel.session.Starts;
import org.carrel.session.UserChoices;

/// A decorator that counts the results of session start requests.
public record CountingStarts(Starts starts, Metrics metrics) implements Starts {
    @Override
    public StartResult start(SessionRequest start) throws InterruptedException {
        StartResult answer = starts.start(start);
        metrics.countStartResult(answer);
        return answer;
    }

    @Override
    public boolean isAwayFromHome(Session session) {
        return starts.isAwayFromHome(session);
    }

    @Override
    public StartOutlook outlook(SessionKey key, App app) {
        return starts.outlook(key, app);
    }

    @Override
    public boolean canStartElsewhere(App app) {
        return starts.canStartElsewhere(app);
    }

    @Override
    public Optional<Message> missingEngine(App app) {
        return starts.missingEngine(app);
    }

    @Override
    public UserChoices choices() {
        return starts.choices();
    }

    @Override
    public boolean isTooLarge(App app) {
        return starts.isTooLarge(app);
    }

    @Override
    public void cancelStart(SessionKey key, RequestId ticket) {
        starts.cancelStart(key, ticket);
    }

    @Override
    public void leave(SessionKey key, RequestId ticket) {
        starts.leave(key, ticket);
    }
}
