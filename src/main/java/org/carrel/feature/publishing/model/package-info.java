/// Apps that users publish. Start at `AppRecord`, which every node stores and merges, and at `PublishedApp`, which is
/// how the rest of the program sees it.
package org.carrel.feature.publishing.model;
