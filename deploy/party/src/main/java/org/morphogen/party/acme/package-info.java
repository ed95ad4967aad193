/** Obtains and renews a party's public certificate by ACME (RFC 8555), with the challenge TLS-ALPN-01 (RFC 8737). */
@NullMarked
package org.morphogen.party.acme;

import org.jspecify.annotations.NullMarked;
