@NullMarked
package org.morphogen.deploy.acme;

import org.jspecify.annotations.NullMarked;
