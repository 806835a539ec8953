package org.carrel.session.agent;

import java.io.IOException;
import java.nio.file.Path;
import org.carrel.domain.session.SessionId;
import org.carrel.session.Sessions;
import org.carrel.support.SessionsContract;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

class AgentSessionsTest extends SessionsContract {
    private AgentFixture bench;
    private Agent agent;

    @BeforeEach
    void open(@TempDir Path root) throws IOException {
        bench = new AgentFixture(root).app("desk", "slow");
        agent = bench.open();
    }

    @AfterEach
    void close() throws IOException {
        agent.close();
        bench.close();
    }

    @Override
    protected Sessions sessions() {
        return agent;
    }

    @Override
    protected SessionId startSession() throws Exception {
        return bench.placeSession(agent, ADA.value(), "desk").id();
    }

    @Override
    protected void print(SessionId id, String line) throws IOException {
        bench.print(id, line);
    }
}
