/// Reads the metadata in which a report describes its own email. Start with [ReportMetadata].
package org.carrel.feature.publishing.metadata;
