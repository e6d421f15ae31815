# Writes the guide's file, and stores routes that differ from it.
cat > routes.yaml <<'END'
/apisix/routes/1: '{"uri":"/shop/*","upstream":{"nodes":{"shop:80":1}}}'
/apisix/routes/2: '{"uri":"/blog/*","upstream":{"nodes":{"blog:80":1}}}'
END
ekctl import >/dev/null <<'END'
/apisix/routes/1: '{"uri":"/shop/*","upstream":{"nodes":{"shop:8080":1}}}'
/apisix/routes/9: '{"uri":"/test"}'
END
