@NullMarked
package org.kingcobra.cli;

import org.jspecify.annotations.NullMarked;
