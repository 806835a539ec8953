/// The other nodes of the cluster: what this one asks them and answers them (`NodeCalls` is the table of it), and what
/// it knows of their sessions, sign-outs and tokens. `door` carries the bytes.
package org.carrel.cluster.rpc;
