/// The JSON records of the REST API, and the `ApiClient` that commands use. Start with `ApiProtocol`, which lists the
/// paths. A released field must not be renamed or removed.
package org.carrel.api;
