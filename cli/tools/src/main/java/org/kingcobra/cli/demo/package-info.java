/** {@code kingcobra demo}: options and output of {@link org.kingcobra.demo.Cloud}. */
@NullMarked
package org.kingcobra.cli.demo;

import org.jspecify.annotations.NullMarked;
