# Writes the guide's file, and provides its passwords.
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
mkdir secrets
echo root-secret > secrets/root
export WEB_PASSWORD=web-secret
