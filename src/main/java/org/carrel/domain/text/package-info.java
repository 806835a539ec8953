/// Sentences that pages can translate. Start with `Message`.
package org.carrel.domain.text;
