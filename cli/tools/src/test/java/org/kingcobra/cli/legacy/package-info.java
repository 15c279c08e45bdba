@NullMarked
package org.kingcobra.cli.legacy;

import org.jspecify.annotations.NullMarked;
