/** Changes the pieces of the binary tree, block by block. */
@NullMarked
package org.morphogen.bintree.edit;

import org.jspecify.annotations.NullMarked;
