# The build of `./dev try` and `./dev test`. Most of an unoptimized build is spent on the headers and templates that
# every unit repeats, so this one compiles the sources of many libraries together. Local names must differ within each
# namespace of a unit.

set(empty ${PROJECT_BINARY_DIR}/empty.cpp)
file(CONFIGURE OUTPUT ${empty} CONTENT "")

# lockd_merge(UNIT LIBRARY...) moves the sources of the libraries into one unit, the library UNIT. The libraries stay
# as empty targets, which carry their dependencies.
function(lockd_merge unit)
  add_library(${unit} STATIC)
  foreach(library ${ARGN})
    get_target_property(sources ${library} SOURCES)
    set_source_files_properties(${sources} PROPERTIES SKIP_UNITY_BUILD_INCLUSION OFF)
    set_target_properties(${library} PROPERTIES SOURCES ${empty} UNITY_BUILD OFF)
    target_sources(${unit} PRIVATE ${sources})
    target_link_libraries(${library} INTERFACE ${unit})
  endforeach()
  target_link_libraries(${unit} PRIVATE ${ARGN} fmt::fmt-header-only)
  target_include_directories(${unit} PRIVATE ${PROJECT_BINARY_DIR})
  set_target_properties(${unit} PROPERTIES UNITY_BUILD_BATCH_SIZE 0)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    target_compile_options(${unit} PRIVATE -fdelayed-template-parsing)
  endif()
endfunction()

lockd_merge(merged_client core_base core_api core_wire core_client core_holder core_holder_verbs core_history core_json
  core_render net_pki net_client net_relay net_render net_zone cli_common)
lockd_merge(merged_server core_raft core_wire_peer core_state core_node core_host core_peers core_store core_http
  core_redis net_server net_process)
lockd_merge(merged_lockd cli_lockd net_http net_redis)
lockd_merge(merged_lockctl cli_lockctl)
# The invariants and the history checker have types of the same names.
lockd_merge(merged_machines sim_invariants sim_engine sim_machine sim_explore)
lockd_merge(merged_raftsim cli_raftsim sim_check sim_check_redis sim_client sim_workloads_redis sim_scenario sim_world
  sim_campaign sim_shrink sim_explain sim_real)
