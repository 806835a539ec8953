/// Shows users their jobs, and reports the results by email. The core runs the jobs (ADR 122). Start with
/// `JobsFeature`.
package org.carrel.feature.jobs;
