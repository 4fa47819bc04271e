FROM scratch
ADD debian.tar /
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
RUN rm -r /etc/mosquitto /usr/share/doc && mkdir -p /mosquitto/config /mosquitto/data /mosquitto/log
COPY --chmod=755 entrypoint /usr/local/bin/
VOLUME ["/mosquitto/data", "/mosquitto/log"]
EXPOSE 1883
ENTRYPOINT ["entrypoint"]
CMD ["mosquitto", "-c", "/mosquitto/config/mosquitto.conf"]
