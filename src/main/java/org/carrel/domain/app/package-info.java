/// The definition of an app: what it runs, who may use it, which resources it gets and how it starts. Start with
/// `App`, of which most other types here are components.
package org.carrel.domain.app;
