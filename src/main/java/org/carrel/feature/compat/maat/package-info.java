/// Serves the API of a Maât agent, if `faces.maat` is set (docs/guide/maat.md). Start with `MaatApi`.
///
/// Maât is a load balancer for RStudio servers. An agent on each server counts the `rsession` processes and the
/// pending requests for new ones. Any number of balancers query all agents, and send a user to the server with the
/// lowest total.
///
/// The API follows version `v1` (2017) of the published agent and balancer:
///
/// | `GET` path | Response |
/// |---|---|
/// | `/ping`, `/v1/ping` | `OK` |
/// | `/info` | `{"process_name", "version": "v1"}` |
/// | `/v1/data` | One object; see `MaatDataJson` |
/// | `/v1/new_requests/<user>/<known>[/<force>]` | `true` or `false`; see `PendingUsers` |
///
/// A balancer treats an agent as unavailable unless it gets a 2xx response within one second.
///
/// Carrel differs from the original agent in these ways:
///
/// * It counts processes on demand, at most once per second, instead of every five seconds. A new process is
///   therefore counted within a second, and an unused agent does no work.
/// * It compares the start of a process with the time of a request to within 20 ms instead of one second.
/// * It limits pending requests, including forced ones, to `PendingUsers.MAX_REQUESTS` and
///   `PendingUsers.MAX_REQUESTS_PER_USER`.
/// * It accepts only `GET`, and `HEAD` on read-only paths. A request must come from loopback or a network in `from`,
///   and must use one of Carrel's host names.
///
/// `new_requests` is a `GET` that changes state, so the API has its own port, on which Carrel's cookies are ignored.
/// The listener is a second `Gateway` with one event loop and no sessions. It reuses the main listener's tested code
/// for parsing, limits and timeouts.
package org.carrel.feature.compat.maat;
