#!/usr/bin/env bash
# fastparquet 2025.12.0 with pandas 3.0.6: times="int96" takes every time for nanoseconds, whatever its unit is.
# pandas 3 parses times to microseconds, so 2026-03-01 is written as 1970-01-21, without a warning. PyArrow 25.0.0 reads the same wrong time.
# Why it matters: INT96 is the form that is chosen for Hive and old Spark. The file is valid, and every period of 2026 in it is empty.
# Convert the column with as_unit("ns") first: then the time is right.
# It needs micromamba.
source "$(dirname "$0")/common.bash"
micromamba create -y -q -p "$folder/python" -c conda-forge python=3.12 pandas=3.0.6 fastparquet=2025.12.0 pyarrow=25.0.0 \
    >"$folder/log" 2>&1 || { cat "$folder/log" >&2; exit 2; }
cat >"$folder/times.py" <<'PYTHON'
import sys
import pandas
import pyarrow.parquet

parsed = pandas.to_datetime(["2026-03-01 12:30:45"])
for times in parsed, parsed.as_unit("ns"):
    pandas.DataFrame({"time": times}).to_parquet(sys.argv[1], engine="fastparquet", times="int96")
    print(f"{times.dtype}: {pyarrow.parquet.read_table(sys.argv[1])['time'][0]}")
PYTHON
expect 'datetime64[us]: 1970-01-21 12:19:28.245000
datetime64[ns]: 2026-03-01 12:30:45' "$("$folder/python/bin/python" "$folder/times.py" "$folder/times.parquet")"
