package org.carrel.feature.courses.assignments;

/// The storage of a course's handouts and archives.
/// @param id the course's ID
/// @param deleted whether the course was deleted
/// @param home the storage's name in the list of home directories
/// @param node the node that stores the files, or an empty string if none is recorded
public record CourseFilesInfo(String id, String title, boolean deleted, String home, String node) {}
