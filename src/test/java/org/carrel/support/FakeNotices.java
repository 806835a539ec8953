package org.carrel.support;

import java.util.List;
import java.util.Optional;
import org.carrel.feature.notices.Notice;
import org.carrel.feature.notices.Notices;

/// Shows the last announced notice, regardless of its start and end times.
public final class FakeNotices implements Notices {
    private volatile Optional<Notice> announced = Optional.empty();

    @Override
    public List<Notice> shown() {
        return announced.stream().toList();
    }

    @Override
    public void announce(Optional<Notice> notice) {
        announced = notice;
    }
}
