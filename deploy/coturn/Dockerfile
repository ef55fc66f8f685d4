# Debian's coturn, for docker-compose.turn.yml.
FROM debian:trixie-slim
RUN apt-get update \
 && apt-get install --yes --no-install-recommends coturn \
 && rm -rf /var/lib/apt/lists/*
COPY turnserver.conf start.sh /etc/coturn/
USER turnserver
ENTRYPOINT ["sh", "/etc/coturn/start.sh"]
