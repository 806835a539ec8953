# What is packed lies in a directory already, which the script beside this one makes.
Name: carrel
Version: %{carrel_version}
Release: 1
Summary: Multi-user server for Shiny, Jupyter and RStudio sessions
# The main licenses of Carrel, its libraries and Java. THIRD-PARTY-NOTICES.txt and java/legal have the details.
License: Apache-2.0 AND BSD-2-Clause AND BSD-3-Clause AND EPL-2.0 AND MIT AND MIT-0 AND GPL-2.0-only WITH Classpath-exception-2.0
AutoReqProv: no
Requires: glibc >= %{glibc}, ca-certificates, util-linux, shadow-utils
# Every Debian system has the following programs and modules, but a minimal RPM-based system does not.
Requires: coreutils, diffutils, findutils, grep, gzip, sed, tar, /usr/bin/perl
Requires: perl(Cwd), perl(Errno), perl(Exporter), perl(Fcntl), perl(File::Basename), perl(File::Path), perl(IO::Handle)
Requires: perl(IO::Select), perl(IO::Socket::INET), perl(IO::Socket::UNIX), perl(List::Util), perl(POSIX), perl(Socket)
Requires: perl(constant), perl(lib), perl(re), perl(strict), perl(warnings)
Recommends: nftables, rsync, tzdata
Suggests: python3

# the same commit makes the same bytes
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1
%global _buildhost reproducible
%global _build_id_links none
# as in the .deb
%global _binary_payload w4.gzdio
# files stay as they are: no stripping, no compiling
%global __os_install_post %{nil}

%description
Users sign in at one web address and start their own R and Python sessions, on one server or a cluster. Sessions keep
running while Carrel is restarted or upgraded. The package includes its own Java runtime.

%install
cp -a %{tree}/. %{buildroot}/

%files
%defattr(-,root,root)
%config(noreplace) /etc/default/carrel
%dir /etc/carrel
%dir /etc/carrel/apps
/usr/bin/carrel
/usr/lib/carrel
/usr/lib/systemd/system/carrel.service
/usr/share/doc/carrel

# when the former version's files are gone, whose libraries would be found else
%posttrans
/usr/lib/carrel/after-install

%preun
[ "$1" -eq 0 ] || exit 0
[ ! -d /run/systemd/system ] || systemctl --no-reload disable --now carrel.service || :
/usr/lib/carrel/before-removal

%postun
[ ! -d /run/systemd/system ] || systemctl daemon-reload || :
