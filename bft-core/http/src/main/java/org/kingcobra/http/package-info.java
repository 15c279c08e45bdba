/**
 * Serves the typed services of a group as HTTP and JSON. See docs/how-to/call-over-http.md.
 */
@NullMarked
package org.kingcobra.http;

import org.jspecify.annotations.NullMarked;
