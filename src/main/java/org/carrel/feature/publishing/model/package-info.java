/// Describes published apps and their versions. Start with `AppRecord`, which every node stores and merges, and
/// `PublishedApp`, which is the form that the rest of the feature uses.
package org.carrel.feature.publishing.model;
