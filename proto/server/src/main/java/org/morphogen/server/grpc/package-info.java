/** gRPC servers: who calls, what each caller may do, and how much of a server each may take. */
@NullMarked
package org.morphogen.server.grpc;

import org.jspecify.annotations.NullMarked;
