# The confined Caddy that compose.yml and ../public extend. Each adds its /etc/caddy/Caddyfile.
services:
  caddy:
    image: caddy:2.11
    command: [caddy, run, --config, /etc/caddy/Caddyfile]
    logging:
      driver: json-file
      options: { max-size: 10m, max-file: "5" }
    restart: unless-stopped
    user: "1654:1654"
    read_only: true
    tmpfs: /tmp
    cap_drop: [ALL]
    # The image's program has this file capability, and does not start without it.
    cap_add: [NET_BIND_SERVICE]
    security_opt: [no-new-privileges:true]
