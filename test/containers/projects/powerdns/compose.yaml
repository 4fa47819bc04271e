services:
  pdns:
    image: powerdns
    ports: ["53:53", "53:53/udp"]
    environment:
      - SERVICE_URL_PDNS_8081
      - PDNS_AUTH_API_KEY=$SERVICE_PASSWORD_API
    volumes: ["zones:/var/lib/powerdns"]
volumes:
  zones:
