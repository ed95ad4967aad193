/** The HTTP and WebSocket server: access control, request limits, and the routes of dashboard and metrics. */
@NullMarked
package org.morphogen.gateway.http;

import org.jspecify.annotations.NullMarked;
