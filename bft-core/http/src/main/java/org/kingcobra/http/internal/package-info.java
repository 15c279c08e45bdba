/** The implementation of the HTTP gateway. The command line shares its JSON codec. */
@NullMarked
package org.kingcobra.http.internal;

import org.jspecify.annotations.NullMarked;
