/** Shared by the clients of the market and the court. It is no API. */
@NullMarked
package org.kingcobra.request.internal;

import org.jspecify.annotations.NullMarked;
