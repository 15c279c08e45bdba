/** Typed services as HTTP and JSON. The command line shares the JSON codec. It is no API. */
@NullMarked
package org.kingcobra.http.internal;

import org.jspecify.annotations.NullMarked;
