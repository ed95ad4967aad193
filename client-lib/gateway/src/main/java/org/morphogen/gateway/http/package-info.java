/** The HTTP and WebSocket server: access control, request limits, the status page and metrics. */
@NullMarked
package org.morphogen.gateway.http;

import org.jspecify.annotations.NullMarked;
