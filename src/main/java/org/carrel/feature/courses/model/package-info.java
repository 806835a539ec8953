/// Describes courses and their meetings, and calculates whether the nodes have enough capacity for them. Start with
/// `Course`.
package org.carrel.feature.courses.model;
