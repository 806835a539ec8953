package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.RequestId;
import org.carrel.session.Begun;
import org.carrel.session.SessionRequest;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.Test;

/// Whoever follows the line keeps the place, hears of what changes, and is missed when gone.
class QueueFeedTest {
    private final FakeAgent agent = FakeAgent.withApps();
    private final List<Begun> ended = new ArrayList<>();
    private int left;

    private QueueFeed follow() {
        SessionKey key = new SessionKey(new UserId("ada"), new AppId("faithful"), SessionKey.DEFAULT_NAME);
        SessionRequest sessionRequest = new SessionRequest(key, new RequestId("r"), Optional.empty(), false, true);
        return new QueueFeed(agent, sessionRequest, ended::add, () -> left++);
    }

    @Test
    void it_tells_the_place_until_there_is_no_more_to_wait_for() throws Exception {
        agent.waiting = new PlacementStage.InLine(2);
        QueueFeed feed = follow();
        Event first = feed.next(Duration.ofSeconds(20)).orElseThrow();
        assertThat(first.name()).isEqualTo("waiting");
        assertThat(first.data()).contains("\"kind\":\"in-line\"", "\"position\":2");
        assertThat(feed.next(Duration.ofMillis(10))).as("nothing new").isEmpty();
        assertThat(feed.ended()).isFalse();
        agent.waiting = null;
        assertThat(feed.next(Duration.ofSeconds(20)).orElseThrow().name()).isEqualTo("over");
        assertThat(ended).singleElement().isInstanceOf(Begun.Granted.class);
        assertThat(feed.ended()).isTrue();
        feed.close();
        assertThat(left).isZero();
    }

    @Test
    void who_closes_it_before_has_left() throws Exception {
        agent.waiting = new PlacementStage.InLine(1);
        QueueFeed feed = follow();
        feed.next(Duration.ofSeconds(20));
        feed.close();
        feed.close();
        assertThat(left).isEqualTo(1);
        assertThat(feed.next(Duration.ofSeconds(20))).isEmpty();
    }
}
