/** {@code kingcobra analyse fuse}: reads tables of sensor readings and fuses them. Open {@link org.kingcobra.cli.fuse.FuseCommand} first. */
@NullMarked
package org.kingcobra.cli.fuse;

import org.jspecify.annotations.NullMarked;
