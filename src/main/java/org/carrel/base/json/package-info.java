/// Reads and writes JSON. Start with `Json`. The annotation `RequiredFields` makes it reject records with missing
/// fields.
package org.carrel.base.json;
