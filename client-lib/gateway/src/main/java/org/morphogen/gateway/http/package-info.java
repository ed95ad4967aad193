/** Takes requests over HTTP and WebSocket, decides who may call, and serves the page and the metrics. */
@NullMarked
package org.morphogen.gateway.http;

import org.jspecify.annotations.NullMarked;
