/// Decides who may do what. Start with `AccessPolicy`: the portal, the REST API, the compatibility APIs, session
/// traffic and fronts all ask it, and it denies whatever no rule allows (docs/adr/0060).
package org.carrel.domain.access;
