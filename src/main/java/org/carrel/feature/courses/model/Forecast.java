package org.carrel.feature.courses.model;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.carrel.domain.machine.Resources;

/// Predicts whether the cluster has enough capacity for a course meeting, based on the current nodes and limits.
/// @param places the number of participants who can get their sessions, up to the size of the course
/// @param lacking the total resource demand of the sessions that fit on no node
/// @param reserve the highest `Course.reserve` percentage at which all sessions would fit. Empty if they already fit,
///     or if no percentage is low enough
public record Forecast(
        Meeting meeting, int places, Resources lacking, Optional<Integer> reserve, List<Finding> findings) {
    /// A problem that may prevent participants from getting a session.
    public record Finding(Kind kind, String name, int count) {}

    /// The type of a finding, which determines the meaning of its `name` and `count`.
    public enum Kind {
        /// The named node is not responding.
        SILENT,
        /// The named node accepts no new sessions.
        DRAINED,
        /// The named node runs at most `count` sessions, regardless of their size.
        NODE_LIMIT,
        /// The named node has no capacity for `count` participants whose home directories are on that node.
        HOMES,
        /// The named course, which has `count` participants, takes place at the same time.
        OVERLAP,
        /// Users outside the course will still have `count` sessions when the meeting begins.
        STAYING,
        /// The named app is limited to `count` sessions.
        APP_LIMIT,
        /// The named group is limited to `count` sessions.
        GROUP_LIMIT,
        /// Each user is limited to `count` sessions, which is fewer than the number of apps in the course.
        USER_LIMIT,
        /// The course has `count` members who are not allowed to start the named app.
        BARRED,
        /// The named app cannot be started. The finding's name also includes the reason.
        OBSTACLE,
        /// The most recent session of the named app failed to start.
        FAILING,
        /// The named app is not available.
        GONE,
        /// The named group has no known members.
        EMPTY_GROUP;

        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
