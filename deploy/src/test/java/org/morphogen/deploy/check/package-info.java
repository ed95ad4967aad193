@NullMarked
package org.morphogen.deploy.check;

import org.jspecify.annotations.NullMarked;
