/// Schedules courses, and prepares the cluster for their meetings. Start with `CoursesFeature`. `CourseStore` keeps
/// courses on all nodes, `CourseCapacityForecaster` checks capacity in advance, `CourseWarmingCatalog` adds warm
/// sessions, and `CourseAttendance` reports who attended.
package org.carrel.feature.courses;
