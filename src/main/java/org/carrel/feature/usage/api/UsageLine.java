package org.carrel.feature.usage.api;

/// One line of a usage report.
/// @param name the user, group, app or place; empty if there is none or the query is not grouped
/// @param slot the zero-based index of the query's interval
public record UsageLine(String name, int slot, UsageSums sums) {}
