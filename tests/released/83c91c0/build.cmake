# build.sh includes this in the build of 0.1.0, which compiles each of its 326 sources alone. One unit for each folder
# takes a fraction of the time. The sources below stay alone, because their private names clash with others.
set(CMAKE_UNITY_BUILD ON)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)
set_source_files_properties(
  cli/lockctl/acquire.cpp cli/lockctl/bench_history.cpp cli/lockctl/cluster.cpp cli/lockctl/dev.cpp
  cli/lockctl/dev_members.cpp cli/lockd/options.cpp core/node/past.cpp core/raft/leader.cpp net/asio.cpp
  sim/check/history_json.cpp sim/check/model_lock_steps.cpp sim/crowd.cpp sim/describing.cpp sim/scenario.cpp
  sim/states.cpp
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
