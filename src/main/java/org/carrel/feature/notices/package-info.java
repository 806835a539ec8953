/// The notices that all users see. Start at `NoticeBoard`.
package org.carrel.feature.notices;
