/** The binding for the Yahoo! Cloud Serving Benchmark, its service, and {@code kingcobra bench ycsb}: docs/how-to/run-ycsb.md. */
@NullMarked
package org.kingcobra.bench.ycsb;

import org.jspecify.annotations.NullMarked;
