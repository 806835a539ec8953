/// Shows all users a banner, which comes from the settings or from an administrator. Start with `NoticesFeature`, and
/// then read `NoticeBoard`.
package org.carrel.feature.notices;
