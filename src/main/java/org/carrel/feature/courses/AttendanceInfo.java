package org.carrel.feature.courses;

import java.util.List;
import java.util.Map;
import org.carrel.api.SessionInfo;

/// The attendance at one meeting of a course.
/// @param sessions the participants' sessions during the meeting. Only the course's apps are included
/// @param broken the IDs of the sessions that failed or had a page error during the meeting
/// @param waiting the users who are currently queued at the responding gateway
/// @param absent the members of the course's groups who had no session
/// @param silent the nodes that did not respond. Sessions that ended on those nodes are not listed
/// @param names the real names of the waiting and absent users, by user name
public record AttendanceInfo(
        List<SessionInfo> sessions,
        List<String> broken,
        List<String> waiting,
        List<String> absent,
        List<String> silent,
        Map<String, String> names) {}
