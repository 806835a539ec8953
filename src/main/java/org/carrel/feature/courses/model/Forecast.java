package org.carrel.feature.courses.model;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.carrel.domain.machine.Resources;

/// How a meeting will go, by the machines and rules of this moment.
/// @param places   for its people, at most one each
/// @param lacking  what the sessions would be counted with for which no machine has room
/// @param reserve  the largest smaller `Course.reserve` with which the machines hold all; empty where they do
///                 already, or wouldn't even then
public record Forecast(
        Meeting meeting, int places, Resources lacking, Optional<Integer> reserve, List<Finding> findings) {
    /// What is in the way.
    public record Finding(Kind kind, String name, int count) {}

    /// What `name` and `count` of a finding mean.
    public enum Kind {
        /// this machine doesn't answer
        SILENT,
        /// this machine takes no new sessions
        DRAINED,
        /// this machine is full at so many sessions, however small they are
        NODE_LIMIT,
        /// so many people have their files on this machine, and no room there
        HOMES,
        /// this course of so many people is at the same time
        OVERLAP,
        /// so many sessions of others will still be open
        STAYING,
        /// this app may have so many sessions
        APP_LIMIT,
        /// this group may have so many sessions
        GROUP_LIMIT,
        /// a user may have so many sessions, fewer than the course has apps
        USER_LIMIT,
        /// so many members may not start this app
        BARRED,
        /// this app can't be started; the name says why, too
        OBSTACLE,
        /// the last start of this app failed
        FAILING,
        /// this app isn't offered
        GONE,
        /// nobody is known to be in this group
        EMPTY_GROUP;

        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
