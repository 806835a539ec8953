/// The properties of a kind of app that are needed without its driver, such as its `KindId` and `ProxyRules`. The
/// drivers are in `session.kind`.
package org.carrel.domain.kind;
