package org.carrel.support;

import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.base.http.RequestId;
import org.carrel.session.Begun;
import org.carrel.session.Sessions;

class FakeAgentTest extends SessionsContract {
    private final FakeAgent agent = FakeAgent.withApps();

    @Override
    protected Sessions sessions() {
        return agent;
    }

    @Override
    protected SessionId begun() {
        SessionKey key = new SessionKey(ADA, new AppId("faithful"), SessionKey.DEFAULT_NAME);
        SessionId id =
                ((Begun.Granted) agent.begin(key, new RequestId("r"))).session().id();
        agent.ready(id);
        return id;
    }

    @Override
    protected void print(SessionId id, String line) {
        agent.print(id, line);
    }
}
