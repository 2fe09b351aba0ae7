# Builds two images after `npm run release`: the targets redis-ha (the program) and redis-ha-boot (the init container).
# docs/install.md explains how to build and verify the images, and how to update the pinned versions.
# scripts/release/images.ts builds them without a container engine. `npm run suite -- release` compares the two builds.

FROM docker.io/library/node:24.21.0-bookworm-slim@sha256:0e0ff40c39bc087845bfb27465a0df4ea419520094bc35842ff83dd8cbe6f9b6 AS base

FROM base AS boot-build
# Pin the package versions of Debian 12.15. They stay available, because 12.15 is the last release of bookworm.
# These packages need others of exactly their own version, so apt must not prefer a security update of those.
RUN apt-get update && \
    apt-get --target-release bookworm install -y --no-install-recommends musl-tools=1.2.3-1 gcc-12=12.2.0-14+deb12u1 binutils=2.40-2 && \
    rm -rf /var/lib/apt/lists/*
COPY docker/install.c /src/install.c
RUN musl-gcc -std=gnu11 -Wall -Wextra -Werror -Os -s -static -o /install /src/install.c
COPY docker/boot /boot
COPY docker/guard /src/guard
RUN musl-gcc -std=gnu11 -Wall -Wextra -Werror -Os -s -static -o /boot/guard /src/guard/*.c
# Make the scripts executable, because a checkout can lose the file modes.
RUN find /boot -type f -exec chmod 0755 '{}' +

# The shell and the tools of the boot scripts, with their licenses. A change of the scripts does not repeat this stage.
# The package is only unpacked, so it needs no other package.
FROM base AS busybox
RUN set -eu; \
    apt-get update; \
    apt-get download -o APT::Sandbox::User=root busybox-static=1:1.35.0-4+deb12u1+b1; \
    dpkg-deb --raw-extract busybox-static_*.deb /package; \
    rm -rf /var/lib/apt/lists/*; \
    install -D /package/bin/busybox /out/boot/busybox; \
    install -D -m 0644 /package/DEBIAN/control /out/var/lib/dpkg/status.d/busybox-static; \
    install -D -m 0644 -t /out/usr/share/doc/busybox-static /package/usr/share/doc/busybox-static/copyright; \
    install -D -m 0644 -t /out/usr/share/doc/libc6 /usr/share/doc/libc6/copyright; \
    install -D -m 0644 -t /out/usr/share/common-licenses /usr/share/common-licenses/GPL-2 /usr/share/common-licenses/LGPL-2.1
COPY docker/busybox-source.txt /out/usr/share/doc/busybox-static/SOURCE

FROM scratch AS redis-ha-boot
COPY --from=busybox /out /
COPY --from=boot-build /install /install
COPY --from=boot-build /boot /boot
# The license of musl, the C library that is linked into /install and /boot/guard.
COPY --from=boot-build /usr/share/doc/musl-dev/copyright /usr/share/doc/musl/copyright
USER 65532:65532
ENTRYPOINT ["/install"]

FROM base AS server-build
RUN apt-get update && \
    apt-get install -y --no-install-recommends conntrack=1:1.4.7-1+b2 iproute2=6.1.0-3 && \
    rm -rf /var/lib/apt/lists/*
# The image gets only Node, the node agent's three tools and their libraries, without a shell or a package manager.
# The checksums verify that Node is the binary that package-lock.json pins.
# The folder status.d tells vulnerability scanners the library versions.
RUN set -eu; \
    node=$(readlink -f "$(command -v node)"); \
    case $(dpkg --print-architecture) in \
      amd64) sum=7fde7b8afa198da66257f42ee2001d874c7355631e6d1579a5fb5ef1f246df4c ;; \
      arm64) sum=0f8949d1028f6d61506b2d5bc57e7e6fe893d7b1997509b7847294fc9c616584 ;; \
    esac; \
    echo "$sum  $node" | sha256sum --check; \
    mkdir -p /out/usr/local/bin /out/etc /out/tmp /out/app; \
    cp "$node" /out/usr/local/bin/node; \
    cp /usr/sbin/conntrack /bin/ss /usr/bin/nsenter /out/usr/local/bin/; \
    for library in $(ldd /out/usr/local/bin/* | sed -nE 's/.*(=> |^[[:space:]]*)(\/[^ ]+) .*/\2/p') /lib/*/libnss_dns.so.2 /lib/*/libnss_files.so.2; do \
      [ -e "$library" ] || continue; \
      mkdir -p "/out${library%/*}"; \
      cp -L "$library" "/out$library"; \
    done; \
    mkdir -p /out/usr/share/doc/node /out/var/lib/dpkg/status.d; \
    cp /usr/local/LICENSE /out/usr/share/doc/node/copyright; \
    for package in libc6 libgcc-s1 libstdc++6 conntrack iproute2 util-linux \
        libbsd0 libcap2 libcom-err2 libgssapi-krb5-2 libk5crypto3 libkeyutils1 libkrb5-3 libkrb5support0 \
        libmd0 libmnl0 libnetfilter-conntrack3 libnfnetlink0 libpcre2-8-0 libselinux1 libtirpc3; do \
      dpkg-query --status "$package" >"/out/var/lib/dpkg/status.d/$package"; \
      mkdir "/out/usr/share/doc/$package"; \
      cp "/usr/share/doc/$package/copyright" "/out/usr/share/doc/$package/"; \
    done; \
    cp /etc/os-release /out/etc/; \
    printf 'root:x:0:0:root:/:/\nredis-ha:x:65532:65532:redis-ha:/:/\n' >/out/etc/passwd; \
    printf 'root:x:0:\nredis-ha:x:65532:\n' >/out/etc/group; \
    printf 'hosts: files dns\n' >/out/etc/nsswitch.conf; \
    chmod 1777 /out/tmp

# Check that Node finds its libraries. A chroot would lack /proc, which Rosetta needs for an x86 build on Apple silicon.
# The check has its own stage, because buildah leaves files such as /etc/hosts behind after a RUN.
FROM scratch AS server-check
COPY --from=server-build /out /
RUN ["/usr/local/bin/node", "--version"]

FROM scratch AS redis-ha
COPY --from=server-build /out /
# This folder is empty. Without the line, builders would skip the check as an unused stage.
COPY --from=server-check /app /app
COPY dist/redis-ha.cjs dist/redis-ha.cdx.json dist/LICENSES.txt /app/
ENV NODE_ENV=production
USER 65532:65532
ENTRYPOINT ["/usr/local/bin/node", "/app/redis-ha.cjs"]
CMD ["serve"]
