FROM scratch
ADD debian.tar /
ENV PATH=/usr/sbin:/usr/bin
SHELL ["/bin/bash", "-c"]
CMD ["bash"]
