/** Makes bounded HTTP requests to execution and consensus clients, whose URLs may be secret and whose replies are untrusted. */
@NullMarked
package org.morphogen.transport.http;

import org.jspecify.annotations.NullMarked;
