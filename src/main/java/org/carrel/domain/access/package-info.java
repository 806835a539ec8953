/// Makes every access decision (ADR 60). Start with `AccessPolicy`, which denies whatever no rule allows. It covers
/// the portal, the REST API, the compatibility APIs, session traffic and fronts.
package org.carrel.domain.access;
