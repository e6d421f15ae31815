# Writes the guide's file.
cat > access.yaml <<'END'
auth: true
roles:
  app:
    - {access: readwrite, prefix: /app/}
    - {access: read, key: /version}
users:
  root: {password-file: secrets/root}
  web: {password-env: WEB_PASSWORD, roles: [app]}
END
