/// Values and decisions that use no clocks, threads, files or sockets, so that all of them can be tested and
/// simulated. A state machine takes an event and returns a new state and effects, which other packages execute. Start
/// with `Session` and `NodeState`.
package org.carrel.domain;
