/**
 * The programs that take part in the court's cases, and a reader for its lists.
 */
@NullMarked
package org.kingcobra.court.client;

import org.jspecify.annotations.NullMarked;
