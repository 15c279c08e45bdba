/**
 * The byte layout of the ledger's logs, which the ledger writes and proofs verify. This package is not API.
 */
@NullMarked
package org.kingcobra.mac.internal.format;

import org.jspecify.annotations.NullMarked;
