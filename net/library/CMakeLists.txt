# Builds lockd::client, the client library for C++ programs, which has one header. Another project can add this tree as
# a subproject or use the installed package.
include(CMakePackageConfigHelpers)

if(LOCKD_STATIC)
  return()
endif()

# The library is shared because a static one would expose all its symbols, including Boost.Asio's, to the program.
add_library(lockd_client SHARED client.cpp client_thread.cpp owner_process.cpp tls_library.cpp turns.cpp)
add_library(lockd::client ALIAS lockd_client)
target_compile_features(lockd_client PUBLIC cxx_std_20)
target_include_directories(lockd_client PRIVATE ${PROJECT_SOURCE_DIR} PUBLIC
  $<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include> $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
target_link_libraries(lockd_client PRIVATE ${prefix}net_client ${prefix}core_holder)
target_link_options(lockd_client PRIVATE LINKER:--version-script=${CMAKE_CURRENT_SOURCE_DIR}/exports.map)
# clang links a sanitizer's runtime only into programs.
if(NOT LOCKD_SANITIZE)
  target_link_options(lockd_client PRIVATE LINKER:-z,defs)
endif()
# The soname stays the same, so that programs that were linked against 0.7.0 keep working.
set_target_properties(lockd_client PROPERTIES OUTPUT_NAME lockd EXPORT_NAME client
  VERSION ${PROJECT_VERSION} SOVERSION 0.2
  LINK_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/exports.map)

# If the library was not built, this skips the install rules below, so that only the programs are installed.
install(CODE "
if(NOT EXISTS \"$<TARGET_FILE:lockd_client>\")
  return()
endif()" ALL_COMPONENTS)
set(folder ${CMAKE_INSTALL_LIBDIR}/cmake/lockd)
install(TARGETS lockd_client EXPORT lockd
  LIBRARY DESTINATION ${CMAKE_INSTALL_LIBDIR} COMPONENT library NAMELINK_COMPONENT development)
install(DIRECTORY include/lockd DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} COMPONENT development)
install(EXPORT lockd NAMESPACE lockd:: FILE lockdConfig.cmake DESTINATION ${folder} COMPONENT development)
write_basic_package_version_file(lockdConfigVersion.cmake COMPATIBILITY SameMajorVersion)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/lockdConfigVersion.cmake DESTINATION ${folder} COMPONENT development)
