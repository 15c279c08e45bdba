@NullMarked
package org.kingcobra.cli.client;

import org.jspecify.annotations.NullMarked;
