@NullMarked
package org.kingcobra.cli.bench;

import org.jspecify.annotations.NullMarked;
