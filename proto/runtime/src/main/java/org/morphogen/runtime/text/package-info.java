/** Text files and CSV tables, read as people and their spreadsheets save them. */
@NullMarked
package org.morphogen.runtime.text;

import org.jspecify.annotations.NullMarked;
