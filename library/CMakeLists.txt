# The client for C++ programs, lockd::client, with its one header: of this tree, where another project has it among its
# own, or installed.
include(CMakePackageConfigHelpers)

if(LOCKD_STATIC)
  return()
endif()

# Of a static library all names would meet those of the program, Boost.Asio's included.
add_library(lockd_client SHARED client.cpp client_thread.cpp tls_library.cpp)
add_library(lockd::client ALIAS lockd_client)
target_compile_features(lockd_client PUBLIC cxx_std_20)
target_include_directories(lockd_client PRIVATE ${PROJECT_SOURCE_DIR} PUBLIC
  $<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include> $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
target_link_libraries(lockd_client PRIVATE ${prefix}net_client)
target_link_options(lockd_client PRIVATE LINKER:--version-script=${CMAKE_CURRENT_SOURCE_DIR}/exports.map)
# clang links a sanitizer's runtime only into programs.
if(NOT LOCKD_SANITIZE)
  target_link_options(lockd_client PRIVATE LINKER:-z,defs)
endif()
# The soname is that of the first release with the library: programs that were linked against it keep working.
set_target_properties(lockd_client PROPERTIES OUTPUT_NAME lockd EXPORT_NAME client
  VERSION ${PROJECT_VERSION} SOVERSION 0.2
  LINK_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/exports.map)

# After a build without it the programs are installed alone: this ends what the rest of this file would install.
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
