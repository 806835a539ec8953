package org.carrel.feature.courses;

import java.util.List;
import java.util.Map;
import org.carrel.web.api.SessionInfo;

/// Who came to one meeting of a course.
/// @param sessions of its apps that its people had meanwhile
/// @param broken   ids of those that failed or had a page error during the meeting
/// @param waiting  users who are in line now, at the gateway that is asked
/// @param absent   members of its groups who had no session
/// @param silent   machines that didn't tell: what ended there is missing
/// @param names    the real names of the waiting and absent users, by user name
public record AttendanceInfo(
        List<SessionInfo> sessions,
        List<String> broken,
        List<String> waiting,
        List<String> absent,
        List<String> silent,
        Map<String, String> names) {}
