package org.carrel.support;

import org.carrel.base.http.RequestId;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.session.Sessions;
import org.carrel.session.StartResult;

class FakeAgentTest extends SessionsContract {
    private final FakeAgent agent = FakeAgent.withApps();

    @Override
    protected Sessions sessions() {
        return agent;
    }

    @Override
    protected SessionId startSession() {
        SessionKey key = new SessionKey(ADA, new AppId("faithful"), SessionKey.DEFAULT_NAME);
        SessionId id = ((StartResult.Granted) agent.startSession(key, new RequestId("r")))
                .session()
                .id();
        agent.ready(id);
        return id;
    }

    @Override
    protected void print(SessionId id, String line) {
        agent.print(id, line);
    }
}
