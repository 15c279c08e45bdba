/** Tests of the structure of all modules. */
@NullMarked
package org.kingcobra.structure;

import org.jspecify.annotations.NullMarked;
