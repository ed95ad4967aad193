/** The WebSocket server, by which browsers reach the public gRPC services. */
@NullMarked
package org.morphogen.server.web;

import org.jspecify.annotations.NullMarked;
