/// Gives other packages the current apps and branding, without a dependency on the settings readers. Start with
/// `AppCatalog`.
package org.carrel.config.catalog;
