/// Requests to services outside the cluster, through the machine's HTTP proxy. Start with `OutboundHttp`.
package org.carrel.base.http.client;
