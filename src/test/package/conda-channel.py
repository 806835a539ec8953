"""Makes a local channel from the packages that micromamba has downloaded. Usage: conda-channel.py LOCK CACHE CHANNEL"""

import json
import shutil
import sys
from pathlib import Path

lock, cache, channel = map(Path, sys.argv[1:])
names = {line.split()[1] for line in lock.read_text().splitlines() if not line.startswith("#")}
indexes: dict[str, dict[str, dict[str, object]]] = {}
for file in cache.glob("**/info/repodata_record.json"):
    record = json.loads(file.read_text())
    name, platform = record["fn"], record["subdir"]
    if name not in names:
        continue
    (channel / platform).mkdir(parents=True, exist_ok=True)
    shutil.copy(file.parents[2] / name, channel / platform)
    index = indexes.setdefault(platform, {"info": {"subdir": platform}, "packages": {}, "packages.conda": {}})
    entry = {key: value for key, value in record.items() if key not in ("url", "channel")}
    index["packages.conda" if name.endswith(".conda") else "packages"][name] = entry
for platform, index in indexes.items():
    (channel / platform / "repodata.json").write_text(json.dumps(index))
