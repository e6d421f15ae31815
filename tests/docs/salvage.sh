# A member with 120 keys that has lost two database pages, and a backup of the first 110 keys.
put='for n in $(seq $1 $2); do printf "%0400d" $n | ekctl put /app/$n; done'
{
  # After a restore, the WAL lacks the earlier writes, as it does after a purge.
  ekd run -- bash -ec "$put; ekctl snapshot save first.db" - 100 199
  ekutl snapshot restore first.db --data-dir data
  ekd run --data-dir data -- bash -ec "$put; ekctl snapshot save backup.db" - 200 209
  ekd run --data-dir data -- bash -ec "$put" - 210 219
  # This makes the layout of the pages independent of the timing of the commits.
  ekutl defrag --data-dir data
  dd if=/dev/zero of=data/member/snap/db bs=4096 seek=5 count=2 conv=notrunc 2>/dev/null
} >/dev/null
