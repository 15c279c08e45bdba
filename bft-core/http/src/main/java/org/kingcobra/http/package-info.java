/**
 * Serves the typed services of a group as HTTP and JSON. See docs/how-to/call-over-http.md.
 *
 * <p>Stability: <b>stable</b>.
 */
@NullMarked
package org.kingcobra.http;

import org.jspecify.annotations.NullMarked;
