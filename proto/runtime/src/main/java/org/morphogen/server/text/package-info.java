/** Text files and CSV tables, read as people and their spreadsheets save them. */
@NullMarked
package org.morphogen.server.text;

import org.jspecify.annotations.NullMarked;
