@NullMarked
package org.kingcobra.cli.flow;

import org.jspecify.annotations.NullMarked;
