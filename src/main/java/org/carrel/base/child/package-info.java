/// Runs other programs (ADR 103). Start with `ChildProgram`. Root uses this package, so it needs no library.
package org.carrel.base.child;
