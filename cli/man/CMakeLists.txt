# Installs the programs, their manual pages and lockctl's completion scripts. The pages and scripts are generated during
# installation, so they need only the program itself, however it was built.
install(CODE "
if(NOT EXISTS \"$<TARGET_FILE:lockd>\" AND NOT EXISTS \"$<TARGET_FILE:lockctl>\" AND NOT EXISTS \"$<TARGET_FILE:raftsim>\")
  message(FATAL_ERROR \"nothing is built in ${PROJECT_BINARY_DIR}; run ./dev build first\")
endif()" ALL_COMPONENTS)

# made_by_program(PROGRAM FILE COMMAND...): writes the command's output to FILE if PROGRAM was built.
function(made_by_program program file)
  list(JOIN ARGN "\" \"" command)
  install(CODE "
if(EXISTS \"$<TARGET_FILE:${program}>\")
  execute_process(COMMAND \"${command}\" OUTPUT_FILE \"${CMAKE_CURRENT_BINARY_DIR}/${file}\" COMMAND_ERROR_IS_FATAL ANY)
endif()" COMPONENT ${program})
endfunction()

foreach(program lockd lockctl raftsim)
  install(TARGETS ${program} DESTINATION ${CMAKE_INSTALL_BINDIR} COMPONENT ${program} OPTIONAL)
  made_by_program(${program} ${program}.1 sh ${CMAKE_CURRENT_SOURCE_DIR}/make_man.sh $<TARGET_FILE:${program}>
    ${CMAKE_CROSSCOMPILING_EMULATOR})
  install(FILES ${CMAKE_CURRENT_BINARY_DIR}/${program}.1 DESTINATION ${CMAKE_INSTALL_MANDIR}/man1
    COMPONENT ${program} OPTIONAL)
endforeach()

# A script that puts this directory first on its PATH uses `lockctl flock` unchanged. The directory is not on any PATH.
file(RELATIVE_PATH lockctl_from_link ${CMAKE_INSTALL_FULL_LIBEXECDIR}/lockd ${CMAKE_INSTALL_FULL_BINDIR}/lockctl)
file(CREATE_LINK ${lockctl_from_link} ${CMAKE_CURRENT_BINARY_DIR}/flock SYMBOLIC)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/flock DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/lockd COMPONENT lockctl)

# completion(SHELL DIRECTORY NAME)
function(completion shell directory name)
  made_by_program(lockctl lockctl.${shell} ${CMAKE_CROSSCOMPILING_EMULATOR} $<TARGET_FILE:lockctl> completion ${shell})
  install(FILES ${CMAKE_CURRENT_BINARY_DIR}/lockctl.${shell} DESTINATION ${CMAKE_INSTALL_DATADIR}/${directory}
    RENAME ${name} COMPONENT lockctl OPTIONAL)
endfunction()
completion(bash bash-completion/completions lockctl)
completion(zsh zsh/site-functions _lockctl)
completion(fish fish/vendor_completions.d lockctl.fish)
