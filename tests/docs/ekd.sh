# The page starts an instance, and leaves it running.
trap 'ekd stop ci >/dev/null 2>&1' EXIT
