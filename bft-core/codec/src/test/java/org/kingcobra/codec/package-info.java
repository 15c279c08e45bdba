/** The tests of the codec, and the generators of types and values that the tests in cli/launcher also use. */
@NullMarked
package org.kingcobra.codec;

import org.jspecify.annotations.NullMarked;
