package org.carrel.web.page;

import org.carrel.domain.session.Session;
import org.carrel.domain.user.Principal;

/// What the core's pages need to know about a user's courses. No method blocks.
public interface CourseAccess {
    CourseAccess NONE = (_, _) -> false;

    /// Returns whether the session runs an app of a course that the user teaches, for a student of that course.
    boolean teaches(Principal who, Session session);
}
