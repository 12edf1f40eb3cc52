# Programs for faults against real processes. kill_tree runs them: ./dev killtree.
add_executable(kill_tree_command tree.cpp diary.cpp)
add_executable(kill_tree main.cpp trial.cpp fault.cpp cluster.cpp program.cpp proxy.cpp diary.cpp)
target_include_directories(kill_tree PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_definitions(kill_tree PRIVATE LOCKD_BINARY_DIR="${PROJECT_BINARY_DIR}")
target_link_libraries(kill_tree PRIVATE net_server cli_common)
lockd_optimise_lightly(kill_tree kill_tree_command)

# lockd and lockctl with a clock that runs at another rate; nothing that is installed can.
foreach(program lockd lockctl)
  add_executable(skewed_${program} $<TARGET_OBJECTS:${program}> ../skewed/clock.cpp)
  target_link_libraries(skewed_${program} PRIVATE cli_${program})
  set_target_properties(skewed_${program} PROPERTIES OUTPUT_NAME ${program}
    RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/skewed)
  add_dependencies(kill_tree skewed_${program} ${program})
endforeach()
add_dependencies(kill_tree kill_tree_command)
