package org.carrel.feature.notices;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.web.rest.Banners;

/// The notices that are shown to all users. The settings file can define several notices, and an administrator can
/// announce one more.
public interface Notices extends Banners {
    /// Returns the notices that are currently shown.
    List<Notice> shown();

    /// Replaces the announced notice on every gateway.
    /// @param notice the new notice, or empty to withdraw the current one
    /// @throws IllegalStateException if this node cannot send notices to the gateways
    /// @throws IllegalArgumentException if the notice has already expired
    void announce(Optional<Notice> notice) throws IOException, InterruptedException;

    @Override
    default List<NoticeInfo> banners() {
        return shown().stream().map(NoticeInfo::of).toList();
    }
}
