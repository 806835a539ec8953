package org.carrel.feature.usage;

import java.time.InstantSource;
import java.time.ZoneId;
import org.carrel.feature.usage.api.UsageReports;

/// Holds the dependencies that are needed to create usage reports.
/// @param zone the time zone that determines day boundaries
public record UsageService(UsageReports reports, InstantSource time, ZoneId zone) {}
