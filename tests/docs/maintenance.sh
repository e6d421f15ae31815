for n in $(seq 14); do ekctl put /app/counter "$n"; done
