services:
  caddy:
    image: caddy
    ports: ["80:80", "443:443", "443:443/udp"]
    networks: [default, inner]
    volumes:
      - ./Caddyfile:/etc/caddy/Caddyfile:ro
      - certificates:/data
  radicale:
    image: radicale
    networks: [inner]
networks:
  inner: { internal: true }
volumes:
  certificates:
