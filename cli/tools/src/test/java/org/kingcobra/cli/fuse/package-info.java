@NullMarked
package org.kingcobra.cli.fuse;

import org.jspecify.annotations.NullMarked;
