/// Limits on concurrent sessions and weekly hours for a user, a group or an app. Start with `QuotaDecider`, which
/// counts sessions for the whole cluster.
package org.carrel.domain.quota;
