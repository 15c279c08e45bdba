@NullMarked
package org.kingcobra.cli.demo;

import org.jspecify.annotations.NullMarked;
