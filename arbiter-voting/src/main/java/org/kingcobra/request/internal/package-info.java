/** Code that the clients of the market and the court share. This package is not API. */
@NullMarked
package org.kingcobra.request.internal;

import org.jspecify.annotations.NullMarked;
