package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.RequestId;
import org.carrel.domain.app.AppId;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.UserId;
import org.carrel.session.SessionRequest;
import org.carrel.session.StartResult;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.Test;

/// Verifies that the feed keeps a user's queue position, reports changes, and detects when the user leaves.
class QueueFeedTest {
    private final FakeAgent agent = FakeAgent.withApps();
    private final List<StartResult> ended = new ArrayList<>();
    private int left;

    private QueueFeed follow() {
        SessionKey key = new SessionKey(new UserId("ada"), new AppId("faithful"), SessionKey.DEFAULT_NAME);
        SessionRequest sessionRequest = new SessionRequest(key, new RequestId("r"), Optional.empty(), false, true);
        return new QueueFeed(agent, sessionRequest, ended::add, () -> left++);
    }

    @Test
    void reports_the_queue_position_until_the_wait_ends() throws Exception {
        agent.waiting = new PlacementStage.Queued(2);
        QueueFeed feed = follow();
        Event first = feed.next(Duration.ofSeconds(20)).orElseThrow();
        assertThat(first.name()).isEqualTo("waiting");
        assertThat(first.data()).contains("\"kind\":\"in-line\"", "\"position\":2");
        assertThat(feed.next(Duration.ofMillis(10))).as("nothing new").isEmpty();
        assertThat(feed.ended()).isFalse();
        agent.waiting = null;
        assertThat(feed.next(Duration.ofSeconds(20)).orElseThrow().name()).isEqualTo("over");
        assertThat(ended).singleElement().isInstanceOf(StartResult.Granted.class);
        assertThat(feed.ended()).isTrue();
        feed.close();
        assertThat(left).isZero();
    }

    @Test
    void each_status_has_its_own_progress_and_actions() throws Exception {
        agent.waiting = new PlacementStage.MovingHome(40);
        QueueFeed feed = follow();
        assertThat(feed.next(Duration.ofSeconds(20)).orElseThrow().data())
                .contains("\"kind\":\"moving-home\"", "\"percent\":40", "\"actions\":[]");
        agent.waiting = new PlacementStage.HolderUnresponsive(List.of(FakeAgent.NODE));
        assertThat(feed.next(Duration.ofSeconds(20)).orElseThrow().data())
                .contains("\"actions\":[\"elsewhere\"]")
                .doesNotContain("percent");
        feed.close();
    }

    @Test
    void closing_the_feed_early_leaves_the_queue() throws Exception {
        agent.waiting = new PlacementStage.Queued(1);
        QueueFeed feed = follow();
        feed.next(Duration.ofSeconds(20));
        feed.close();
        feed.close();
        assertThat(left).isEqualTo(1);
        assertThat(feed.next(Duration.ofSeconds(20))).isEmpty();
    }
}
