@NullMarked
package org.kingcobra.cli.merit;

import org.jspecify.annotations.NullMarked;
