# Writes the guide's file, and stores routes that differ from it.
cat > routes.yaml <<'END'
/apisix/routes/1: '{"uri":"/shop/*","upstream":{"nodes":{"shop:80":1}}}'
/apisix/routes/2: '{"uri":"/blog/*","upstream":{"nodes":{"blog:80":1}}}'
END
ekctl import >/dev/null <<'END'
/apisix/routes/1: '{"uri":"/shop/*","upstream":{"nodes":{"shop:8080":1}}}'
/apisix/routes/9: '{"uri":"/test"}'
END

# A data directory in which a key was deleted and then compacted.
ekd run --data-dir data -- sh -ec 'ekctl put /app/port 8080; ekctl del /app/port
  ekctl put /app/color red; ekctl compaction 4 --physical' >/dev/null
