package org.carrel.feature.usage;

import java.time.InstantSource;
import java.time.ZoneId;
import org.carrel.feature.usage.api.UsageReports;

/// What reports of usage are made from.
/// @param zone in which days begin
public record UsageDesk(UsageReports reports, InstantSource time, ZoneId zone) {}
