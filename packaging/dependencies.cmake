# Finds the libraries, and reports all missing ones in one error. Inside another project, it finds only those of the
# client library.
set(missing "")
# From CMake 3.30 on, Boost's own package replaces the module FindBoost.
if(POLICY CMP0167)
  cmake_policy(SET CMP0167 NEW)
endif()

# lockd_find_package(DEBIAN_PACKAGE NAME [VERSION])
macro(lockd_find_package debian name)
  find_package(${name} ${ARGN} QUIET)
  if(NOT ${name}_FOUND)
    string(JOIN " " wanted ${name} ${ARGN})
    string(APPEND missing "\n  ${wanted} (${debian})")
  endif()
endmacro()

# lockd_find_library(DEBIAN_PACKAGE RESULT NAME...) prefers a static library, so that a program that is copied to
# another machine needs no package there.
macro(lockd_find_library debian result name)
  find_library(${result} NAMES lib${name}.a ${name} ${ARGN})
  if(NOT ${result})
    string(APPEND missing "\n  lib${name} (${debian})")
  endif()
endmacro()

find_package(Threads REQUIRED)
lockd_find_package("libboost-dev; on Debian 12, libboost1.81-dev" Boost 1.81)
# Shared, so that the system's security updates reach it.
lockd_find_package(libssl-dev OpenSSL 3.0)
if(NOT TARGET fmt::fmt-header-only)
  lockd_find_package(libfmt-dev fmt 9)
endif()
# Converts UTF-16, and reads histories: a million lines in half the time.
lockd_find_package(rapidjson-dev RapidJSON)
# Debian 12's c-ares has no CMake package.
lockd_find_library(libc-ares-dev CARES_LIBRARY cares)
find_path(CARES_INCLUDE_DIR ares.h)

if(PROJECT_IS_TOP_LEVEL)
  lockd_find_package(libsqlite3-dev SQLite3)
  lockd_find_package(nlohmann-json3-dev nlohmann_json 3.11)
  lockd_find_package(libcli11-dev CLI11 2.1)
  # Its headers only: the library that Debian has beside them would have to be on every server.
  lockd_find_package(libtomlplusplus-dev tomlplusplus 3)
  lockd_find_library("libboost-url-dev; on Debian 12, libboost-url1.81-dev" URL_LIBRARY boost_url)
  # Abseil's time zones are cctz, which Debian ships by itself only as a shared library.
  lockd_find_library(libabsl-dev CCTZ_LIBRARY absl_time_zone)
  # Compiled as C++, so that its errors unwind what called it.
  lockd_find_library(liblua5.1-0-dev LUA_LIBRARY lua5.1-c++)
  lockd_find_library(lua-bitop-dev BITOP_LIBRARY lua5.1-bitop)
  lockd_find_library(zlib1g-dev ZLIB_LIBRARY z)
  if(NOT LOCKD_SANITIZE AND NOT LOCKD_FUZZ)
    lockd_find_library(libjemalloc-dev JEMALLOC_LIBRARY jemalloc_pic jemalloc)
  endif()
  if(LOCKD_TESTS)
    lockd_find_package("libgtest-dev and libgmock-dev" GTest)
    lockd_find_package(librapidcheck-dev rapidcheck)
  endif()
endif()
if(missing)
  message(FATAL_ERROR "Install these libraries, or add their location to CMAKE_PREFIX_PATH. The versions are minimums, "
    "and Debian's packages are in parentheses:${missing}")
endif()

add_library(cares UNKNOWN IMPORTED)
# Later versions deprecate the interface that Debian 12's has.
set_target_properties(cares PROPERTIES IMPORTED_LOCATION ${CARES_LIBRARY}
  INTERFACE_INCLUDE_DIRECTORIES ${CARES_INCLUDE_DIR} INTERFACE_COMPILE_DEFINITIONS CARES_NO_DEPRECATED)
