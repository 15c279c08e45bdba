/**
 * Small, independent utilities that all layers share. They must not import any other package of this module.
 */
@NullMarked
package org.kingcobra.bft.internal.util;

import org.jspecify.annotations.NullMarked;
