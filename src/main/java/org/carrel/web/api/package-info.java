/// What the REST interface says, as records that become JSON, and the client that commands use.
/// `ApiProtocol` has the paths. A field that was released stays.
package org.carrel.web.api;
