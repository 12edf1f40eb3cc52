# `cpack` in a build directory creates Debian packages, or an archive if the programs are static.

# Only the package lockd contains the service and its configuration: `cmake --install` writes nothing to /etc.
# /etc/lockd is world-readable, because every user's lockctl reads lockctl.toml there. No package installs a secret.
install(FILES lockd.service DESTINATION /lib/systemd/system COMPONENT lockd EXCLUDE_FROM_ALL)
# postinst copies this to /etc/lockd. As a conffile, an upgrade would replace it and so change the server's listeners.
install(FILES lockd.toml DESTINATION ${CMAKE_INSTALL_DATADIR}/lockd COMPONENT lockd EXCLUDE_FROM_ALL)

# The notices of the libraries that are compiled or linked into the programs, from their Debian packages.
set(embedded libabsl-dev libboost${Boost_VERSION_MAJOR}.${Boost_VERSION_MINOR}-dev libc-ares-dev
  libcli11-dev libfmt-dev libjemalloc-dev liblua5.1-0-dev libtomlplusplus-dev lua-bitop-dev
  nlohmann-json3-dev rapidjson-dev zlib1g-dev)
if(LOCKD_STATIC)
  list(APPEND embedded libc6-dev libsqlite3-dev libssl-dev)
endif()
set(notices ${CMAKE_CURRENT_BINARY_DIR}/third-party-notices)
file(WRITE ${notices} "")
foreach(name ${embedded})
  if(EXISTS /usr/share/doc/${name}/copyright)
    file(READ /usr/share/doc/${name}/copyright text)
    file(APPEND ${notices} "==== ${name}\n\n${text}\n")
  endif()
endforeach()

set(CPACK_PACKAGE_VENDOR lockd)
set(CPACK_PACKAGE_CONTACT "lockd maintainers <noreply@example.invalid>")
set(CPACK_RESOURCE_FILE_LICENSE ${PROJECT_SOURCE_DIR}/LICENSE)
set(CPACK_STRIP_FILES ON)
set(CPACK_VERBATIM_VARIABLES ON)
if(LOCKD_STATIC)
  install(FILES ${PROJECT_SOURCE_DIR}/LICENSE ${notices} DESTINATION .)
  set(CPACK_GENERATOR TGZ)
  set(CPACK_PACKAGE_FILE_NAME lockd-${PROJECT_VERSION}-linux-${CMAKE_SYSTEM_PROCESSOR})
  include(CPack)
  return()
endif()

set(CPACK_GENERATOR DEB)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_COMPONENTS_GROUPING IGNORE)
set(CPACK_COMPONENTS_ALL lockd lockctl raftsim library development)
# This makes /etc and /lib relative to the package's root.
set(CPACK_SET_DESTDIR ON)
set(CPACK_INSTALL_PREFIX /usr)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS
  OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_SECTION admin)

# Each package has its own summary.
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "")

# package(COMPONENT NAME SUMMARY DESCRIPTION)
function(package component name summary description)
  string(TOUPPER ${component} upper)
  set(CPACK_DEBIAN_${upper}_PACKAGE_NAME ${name} PARENT_SCOPE)
  set(CPACK_COMPONENT_${upper}_DESCRIPTION "${summary}\n${description}" PARENT_SCOPE)
  install(FILES ${PROJECT_SOURCE_DIR}/LICENSE DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/${name} RENAME copyright
    COMPONENT ${component} EXCLUDE_FROM_ALL)
  install(FILES ${notices} DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/${name} COMPONENT ${component} EXCLUDE_FROM_ALL)
endfunction()
set(library liblockd0.2)
package(lockd lockd "replicated lock service (server)"
  "Serves locks and a key-value store. A cluster of three or five servers replicates\nthem with Raft and survives the loss of any minority.")
package(lockctl lockctl "replicated lock service (command-line client)"
  "Runs a command under a lock of a lockd cluster, or runs a job once across many\nmachines. For shell scripts, cron and CI.")
package(raftsim raftsim "deterministic simulator for lockd clusters"
  "Runs servers and clients through partitions, crashes and disk faults, and checks\nthe results that the clients observed.")
package(library ${library} "replicated lock service (C++ client library)"
  "Shared library with which C++ programs acquire locks in a lockd cluster.")
package(development liblockd-dev "replicated lock service (C++ development files)"
  "Header and CMake package of the client library. find_package(lockd) provides the\ntarget lockd::client.")
set(CPACK_DEBIAN_LOCKD_PACKAGE_DEPENDS adduser)
# dpkg-shlibdeps does not see a library that is loaded on demand.
string(REGEX MATCH "^[0-9]+\\.[0-9]+" openssl ${OPENSSL_VERSION})
set(CPACK_DEBIAN_LOCKCTL_PACKAGE_DEPENDS "libssl3 (>= ${openssl})")
set(CPACK_DEBIAN_LOCKD_PACKAGE_SUGGESTS lockctl)
set(CPACK_DEBIAN_LOCKD_PACKAGE_CONTROL_EXTRA
  ${CMAKE_CURRENT_SOURCE_DIR}/debian/postinst
  ${CMAKE_CURRENT_SOURCE_DIR}/debian/prerm ${CMAKE_CURRENT_SOURCE_DIR}/debian/postrm)
set(CPACK_DEBIAN_LOCKD_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_DEBIAN_LIBRARY_PACKAGE_SECTION libs)
set(CPACK_DEBIAN_LIBRARY_PACKAGE_GENERATE_SHLIBS ON)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS "${library} (= ${PROJECT_VERSION})")
include(CPack)
