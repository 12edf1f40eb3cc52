cmake_minimum_required(VERSION 3.25)
project(lockd VERSION 0.8.0 DESCRIPTION "A replicated lock service for shell scripts and CI" LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(NOT CMAKE_BUILD_TYPE AND PROJECT_IS_TOP_LEVEL)
  set(CMAKE_BUILD_TYPE RelWithDebInfo)
elseif(NOT CMAKE_BUILD_TYPE)
  # Another project installs only the files of its own build type, so a subproject must not choose a different one.
  string(PREPEND CMAKE_CXX_FLAGS "-O2 ")
endif()

option(LOCKD_WERROR "Treat warnings as errors" OFF)
# .ci/run sets the variable. The build directory keeps the setting, since a change recompiles everything.
if(DEFINED ENV{LOCKD_WERROR} AND PROJECT_IS_TOP_LEVEL)
  set_property(CACHE LOCKD_WERROR PROPERTY VALUE "$ENV{LOCKD_WERROR}")
endif()
option(LOCKD_TESTS "Build the tests" ON)
option(LOCKD_UNITY "Compile sources of a folder together" ON)
option(LOCKD_MERGED "Build the programs from a few large units" OFF)
set(LOCKD_TEST_TIER all CACHE STRING "Which tests to build: all, slow (those of tests/slow.txt) or quick (the others)")
option(LOCKD_FUZZ "Build libFuzzer's programs (clang)" OFF)
option(LOCKD_STATIC "Link programs that take nothing from the machine they run on" OFF)
set(LOCKD_SANITIZE "" CACHE STRING "Sanitizers to build with, such as address,undefined or thread")

find_program(CCACHE ccache)
if(CCACHE)
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CCACHE})
endif()
# Much of what a source costs is the templates that it instantiates, and sources that are compiled together pay that
# once. Names in anonymous namespaces must therefore differ within a folder. `./dev alone` compiles each source by itself.
set(CMAKE_UNITY_BUILD ${LOCKD_UNITY})
set(CMAKE_UNITY_BUILD_BATCH_SIZE 64)
find_program(MOLD mold)
# A cross compiler finds only its own linker.
if(MOLD AND NOT CMAKE_CROSSCOMPILING)
  add_link_options(-fuse-ld=mold)
endif()

add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wnon-virtual-dtor -Woverloaded-virtual -Wimplicit-fallthrough)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # GCC 12 takes moved-from variants and optionals for uninitialised at -O2.
  add_compile_options(-Wno-maybe-uninitialized)
  # Collecting garbage from 128 MiB on, the default, takes a twentieth of GCC's time.
  add_compile_options(--param=ggc-min-heapsize=1048576)
else()
  # Recent versions of clang report libstdc++ 12's own use of get_temporary_buffer.
  add_compile_options(-Wno-deprecated-declarations)
  # Embedded documents exceed the 64 KiB that the standard guarantees for a literal. GCC and Clang have no such limit.
  add_compile_options(-Wno-overlength-strings)
endif()
if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  # Results must equal those on x86-64, where char is signed and a product is rounded before it is added.
  add_compile_options(-fsigned-char -ffp-contract=off -Wno-psabi)
endif()
# Two trees with the same sources give the same objects, and ccache one.
add_compile_options(-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)
if(LOCKD_WERROR AND NOT LOCKD_MERGED)
  add_compile_options(-Werror)
endif()
if(LOCKD_SANITIZE)
  add_compile_options(-fsanitize=${LOCKD_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${LOCKD_SANITIZE})
  if(LOCKD_SANITIZE STREQUAL "thread" AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # ThreadSanitizer knows no fences. Asio has them beside its locks, which it does know.
    add_compile_options(-Wno-tsan)
  endif()
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    # clang 14 cannot assemble coroutines under -fsanitize=function.
    add_compile_options(-fno-sanitize=function)
  endif()
endif()
if(LOCKD_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()
add_compile_definitions(LOCKD_VERSION="${PROJECT_VERSION}" $<$<CONFIG:Debug>:LOCKD_UNOPTIMIZED>)

if(LOCKD_STATIC)
  set(CMAKE_FIND_LIBRARY_SUFFIXES .a)
  set(OPENSSL_USE_STATIC_LIBS ON)
  add_link_options(-static-pie)
endif()
include(packaging/dependencies.cmake)

# Asio's non-template half is compiled once, in net/os/asio.cpp.
add_library(lockd::asio INTERFACE IMPORTED)
target_link_libraries(lockd::asio INTERFACE Boost::headers)
target_compile_definitions(lockd::asio INTERFACE BOOST_ASIO_SEPARATE_COMPILATION BOOST_ASIO_NO_DEPRECATED)

# lockd_library(core/host WITH routing ../x LINKS core_node) makes the library core_host of the sources in core/host,
# core/host/routing and core/x. Small folders share a library because each unit costs seconds before its first own line.
# Inside another project, the names of these libraries begin with lockd_.
if(NOT PROJECT_IS_TOP_LEVEL)
  set(prefix lockd_)
else()
  set(prefix "")
endif()
function(lockd_sources result folder)
  list(TRANSFORM ARGN REPLACE "(.+)" "${folder}/\\1/*.cpp" OUTPUT_VARIABLE patterns)
  set(sources "")
  foreach(pattern ${folder}/*.cpp ${patterns})
    cmake_path(ABSOLUTE_PATH pattern NORMALIZE)
    file(GLOB found CONFIGURE_DEPENDS ${pattern})
    list(APPEND sources ${found})
  endforeach()
  set(${result} ${sources} PARENT_SCOPE)
endfunction()
function(lockd_library folder)
  cmake_parse_arguments(PARSE_ARGV 1 arg FOR_CLIENTS "" "WITH;LINKS")
  string(REPLACE "/" "_" name ${prefix}${folder})
  lockd_sources(sources ${folder} ${arg_WITH})
  add_library(${name} STATIC ${sources})
  target_include_directories(${name} PUBLIC ${PROJECT_SOURCE_DIR})
  list(TRANSFORM arg_LINKS PREPEND "${prefix}" REGEX "^(core|net)_")
  target_link_libraries(${name} PUBLIC ${arg_LINKS})
  if(arg_FOR_CLIENTS)
    set_target_properties(${name} PROPERTIES POSITION_INDEPENDENT_CODE ON)
    # Without this, position-independent code inlines no function that another source could call.
    target_compile_options(${name} PRIVATE -fno-semantic-interposition)
  endif()
endfunction()

# What a client needs. The shared library is linked from these.
# fmt is header-only, so that no program loads another shared library.
lockd_library(core/base FOR_CLIENTS LINKS Boost::headers fmt::fmt-header-only)
lockd_library(core/api FOR_CLIENTS LINKS core_base)
lockd_library(core/wire FOR_CLIENTS LINKS core_api)
lockd_library(core/client FOR_CLIENTS LINKS core_api)
lockd_library(core/holder FOR_CLIENTS LINKS core_client)
lockd_library(net/pki FOR_CLIENTS LINKS core_base OpenSSL::Crypto)
lockd_library(net/client FOR_CLIENTS WITH ../os ../dns ../tls ../transport
  LINKS net_pki core_client core_wire lockd::asio Threads::Threads cares OpenSSL::SSL)
# Programs with a skewed clock replace the first of these sources, and the shared library replaces the second.
set_source_files_properties(net/os/clock.cpp net/tls/tls_library.cpp net/dns/system_lookup.cpp
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
if(LOCKD_STATIC)
  set_source_files_properties(net/dns/system_lookup.cpp PROPERTIES COMPILE_DEFINITIONS LOCKD_STATIC)
endif()

include(GNUInstallDirs)
add_subdirectory(net/library)
# A project that has this one among its own wants the library alone.
if(NOT PROJECT_IS_TOP_LEVEL)
  return()
endif()

lockd_library(core/json LINKS core_base nlohmann_json::nlohmann_json)
lockd_library(core/raft LINKS core_base)
lockd_library(core/wire/peer LINKS core_wire core_raft)
lockd_library(core/peers WITH ../startup LINKS core_host)
lockd_library(core/state WITH types parts views auth data locks legacy sessions shards snapshot LINKS core_wire_peer)
# One unit would make an edit of the state machine slow, and each further unit repeats its templates.
set_target_properties(core_state PROPERTIES UNITY_BUILD_BATCH_SIZE 28)
lockd_library(core/node WITH step disk reads writes admin ../recovery LINKS core_state)
lockd_library(core/history WITH ../schedule LINKS core_client)
lockd_library(core/holder/verbs LINKS core_holder core_history)
lockd_library(core/store LINKS core_wire_peer SQLite::SQLite3)
lockd_library(core/host WITH replicas calls routing placement LINKS core_node)
lockd_library(core/render LINKS core_api core_json OpenSSL::Crypto)
lockd_library(core/http LINKS core_render core_history core_holder)
lockd_library(net/render LINKS core_render)
lockd_library(net/server WITH ../log ../peers LINKS net_client net_render core_host core_peers)
# Apart, since every library that lockctl loads delays each of its commands.
lockd_library(net/process LINKS net_server core_store)
lockd_library(net/relay LINKS net_client)
lockd_library(net/zone LINKS core_history ${CCTZ_LIBRARY})
lockd_library(net/http LINKS net_server net_zone core_http ${URL_LIBRARY})
# Writes the files in FOLDER that match PATTERN to FOLDER/NAME.inc, as string literals separated by commas.
function(lockd_embed folder name pattern source)
  file(GLOB files CONFIGURE_DEPENDS ${folder}/${pattern})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${files})
  set(literals "")
  foreach(file ${files})
    file(READ ${file} text)
    string(APPEND literals "R\"text(${text})text\",\n")
  endforeach()
  file(CONFIGURE OUTPUT ${folder}/${name}.inc CONTENT "@literals@" @ONLY)
  set_property(SOURCE ${folder}/${source} APPEND PROPERTY OBJECT_DEPENDS ${PROJECT_BINARY_DIR}/${folder}/${name}.inc)
endfunction()
lockd_embed(net/http openapi.json openapi.json documents.cpp)
foreach(extension html css js)
  lockd_embed(net/http console.${extension} console/*.${extension} console.cpp)
endforeach()
target_include_directories(net_http PRIVATE ${PROJECT_BINARY_DIR})
lockd_library(core/redis WITH protocol commands lua
  LINKS core_client OpenSSL::Crypto ${BITOP_LIBRARY} ${LUA_LIBRARY} ${CMAKE_DL_LIBS})
lockd_library(net/redis LINKS net_server core_redis)
lockd_library(sim/check WITH util history history/jepsen models search LINKS core_json ${ZLIB_LIBRARY})
lockd_library(sim/check/redis LINKS core_base)
lockd_library(sim/invariants LINKS core_node)
set_target_properties(sim_check PROPERTIES UNITY_BUILD_BATCH_SIZE 30)
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 19)
  # RapidJSON 1.1.0 has an error in a member function that is never instantiated.
  target_compile_options(sim_check PRIVATE -fdelayed-template-parsing -Wno-delayed-template-parsing-in-cxx20)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND LOCKD_SANITIZE)
  foreach(target core_redis sim_check)
    target_compile_options(${target} PRIVATE -fsanitize-ignorelist=${PROJECT_SOURCE_DIR}/tests/sanitize/ignore.txt)
  endforeach()
endif()
lockd_library(sim/engine LINKS core_host)
lockd_library(sim/machine LINKS sim_engine core_node core_peers core_store)
lockd_library(sim/client WITH ../workloads ../workloads/general ../workloads/http ../workloads/scripts
  LINKS sim_machine sim_check core_holder_verbs core_http)
lockd_library(sim/workloads/redis LINKS sim_client sim_check_redis core_redis)
# make_program() names every program.
target_link_libraries(sim_client PUBLIC sim_workloads_redis)
lockd_library(sim/scenario WITH ../inputs LINKS sim_client cli_lockctl nlohmann_json::nlohmann_json)
lockd_library(sim/world WITH faults cluster record checks LINKS sim_scenario sim_invariants)
lockd_library(sim/campaign LINKS sim_world)
lockd_library(sim/shrink LINKS sim_campaign)
lockd_library(sim/explain LINKS sim_shrink)
lockd_library(sim/explore LINKS sim_machine sim_invariants)
lockd_library(sim/real LINKS sim_world net_process net_relay)

# One program a folder: the sources in and below cli/NAME/, all but main.cpp in a library, for tests to link.
function(lockd_program name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "FIRST;LINKS")
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/cli/${name}/*.cpp)
  if(sources)
    list(REMOVE_ITEM sources ${PROJECT_SOURCE_DIR}/cli/${name}/main.cpp)
    add_library(cli_${name} STATIC ${sources})
    target_include_directories(cli_${name} PUBLIC ${PROJECT_SOURCE_DIR})
    target_link_libraries(cli_${name} PUBLIC cli_common ${arg_LINKS} CLI11::CLI11)
    add_executable(${name} cli/${name}/main.cpp)
    # Of several copies of an inline function the linker keeps the first, which must be a fully optimised one.
    target_link_libraries(${name} PRIVATE ${arg_FIRST} cli_${name})
    set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
    if(NOT LOCKD_SANITIZE AND NOT LOCKD_STATIC)
      # Half of what it takes to start is the loading of these.
      target_link_options(${name} PRIVATE -static-libstdc++ -static-libgcc)
    endif()
  endif()
endfunction()
lockd_library(cli/common LINKS core_api)
# toml++ takes longer to compile than the rest of the directory, and raftsim does not need it.
set_source_files_properties(cli/common/toml_settings.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
set(request_path core_base core_api core_wire core_client net_client)
set(server_path ${request_path} core_raft core_wire_peer core_state core_node core_host core_peers core_store)
lockd_program(lockd FIRST ${server_path} core_http core_redis net_server LINKS net_http net_redis net_process)
lockd_program(lockctl FIRST ${request_path} LINKS net_server net_relay net_zone core_holder_verbs)
lockd_program(raftsim FIRST ${server_path} sim_check sim_invariants sim_engine sim_machine sim_client sim_world
  LINKS sim_explain sim_explore sim_real Threads::Threads)
lockd_embed(cli/raftsim/page player.js player.js player.cpp)
target_include_directories(cli_raftsim PRIVATE ${PROJECT_BINARY_DIR})
set_target_properties(cli_lockctl PROPERTIES UNITY_BUILD_BATCH_SIZE 80)
include(cli/on_demand/openssl.cmake)
lockd_load_openssl_on_demand(lockctl)
# It spares a busy server an eighth of its processor time. Linked statically, so that a program that is copied to another
# machine needs no package there for it.
if(NOT LOCKD_SANITIZE AND NOT LOCKD_FUZZ)
  target_link_libraries(lockd PRIVATE ${JEMALLOC_LIBRARY})
  target_link_libraries(raftsim PRIVATE ${JEMALLOC_LIBRARY})
endif()

# Code that runs once per command or per simulated run is optimised only lightly. GCC compiles with -Og in 0.6 of the
# time of -O2.
function(lockd_optimise_lightly)
  foreach(target ${ARGN})
    target_compile_options(${target} PRIVATE $<$<AND:$<CXX_COMPILER_ID:GNU>,$<NOT:$<CONFIG:Debug>>>:-Og>)
  endforeach()
endfunction()
lockd_optimise_lightly(core_holder_verbs cli_common cli_lockd cli_lockctl cli_raftsim net_pki net_relay
  sim_scenario sim_campaign sim_shrink sim_explain sim_real)

if(LOCKD_MERGED)
  include(cli/demo/merged_units.cmake)
endif()
if(LOCKD_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
if(LOCKD_MERGED)
  return()
endif()

add_subdirectory(cli/man)
# Unoptimized programs are never packaged.
if(NOT CMAKE_BUILD_TYPE STREQUAL "Debug")
  add_subdirectory(packaging)
endif()

# Every header compiles alone: those that a source of their own includes first do so there; of any other one source is
# made, compiled and thrown away. Not part of a build: `./dev alone`.
file(GLOB_RECURSE headers CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}
  ${PROJECT_SOURCE_DIR}/core/*.hpp ${PROJECT_SOURCE_DIR}/net/*.hpp ${PROJECT_SOURCE_DIR}/sim/*.hpp
  ${PROJECT_SOURCE_DIR}/cli/*.hpp)
set(alone)
foreach(header ${headers})
  string(REGEX REPLACE "hpp$" "cpp" own ${PROJECT_SOURCE_DIR}/${header})
  if(EXISTS ${own})
    file(STRINGS ${own} included REGEX "^#include" LIMIT_COUNT 1)
    if(included STREQUAL "#include \"${header}\"")
      continue()
    endif()
  endif()
  set(source ${CMAKE_CURRENT_BINARY_DIR}/alone/${header}.cpp)
  file(CONFIGURE OUTPUT ${source} CONTENT "#include \"${header}\"\n")
  list(APPEND alone ${source})
endforeach()
add_library(headers_alone OBJECT EXCLUDE_FROM_ALL ${alone})
target_include_directories(headers_alone PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(headers_alone PRIVATE Boost::headers nlohmann_json::nlohmann_json)
target_compile_options(headers_alone PRIVATE -O0 -g0)
