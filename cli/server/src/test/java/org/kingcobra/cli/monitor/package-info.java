@NullMarked
package org.kingcobra.cli.monitor;

import org.jspecify.annotations.NullMarked;
