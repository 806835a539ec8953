package org.carrel.api;

/// The group of a course's students.
/// @param title the course's name, which its lecturer chooses and which need not be unique
public record CourseGroupInfo(String group, String title) {
    public static final String PATH = ApiProtocol.ROOT + "/course-groups";
}
