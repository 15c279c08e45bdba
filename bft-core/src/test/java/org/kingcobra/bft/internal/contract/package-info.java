/**
 * The tests that every engine must pass, and their fixtures. The module bft-bftsmart compiles this package too, so it imports no
 * other test package.
 */
@NullMarked
package org.kingcobra.bft.internal.contract;

import org.jspecify.annotations.NullMarked;
