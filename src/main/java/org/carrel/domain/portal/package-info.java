/// The name, color and logo of the organization that operates the portal. Start with `Branding`.
package org.carrel.domain.portal;
