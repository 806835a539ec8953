/// The REST routes for a published app's picture, its memory limit, its options and the download of its versions.
package org.carrel.feature.publishing.details;
