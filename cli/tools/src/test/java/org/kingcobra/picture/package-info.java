@NullMarked
package org.kingcobra.picture;

import org.jspecify.annotations.NullMarked;
