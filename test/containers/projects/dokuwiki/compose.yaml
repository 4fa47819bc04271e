services:
  nginx:
    image: nginx
    ports: ["8000:80"]
    volumes: ["./site.conf:/etc/nginx/conf.d/default.conf:ro"]
    depends_on: [wiki]
  wiki:
    image: dokuwiki
    volumes: ["data:/var/lib/dokuwiki/data"]
volumes:
  data:
