/** The gateway's page: what it shows, and what its buttons do. The HTTP server decides who may reach it. */
@NullMarked
package org.morphogen.gateway.dashboard;

import org.jspecify.annotations.NullMarked;
