package org.carrel.feature.publishing.details;

import java.util.List;

/// All options of a published item.
public record PublishedOptions(List<PublishedOption> options) {}
