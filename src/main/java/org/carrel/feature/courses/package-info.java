/// Courses: kept on all nodes (`CourseStore`), prepared for (`CourseCatalog`), and told of before (`CoursePlanner`) and
/// after (`CourseAttendance`).
package org.carrel.feature.courses;
