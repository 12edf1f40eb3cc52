// The subcommands of `lockctl dev`, which manage a local test cluster in the current directory.
#pragma once

#include <string>

#include "cli/lockctl/args/verb.hpp"

namespace lockctl {

// The flag --dir, which all subcommands accept.
struct DirFlags {
  std::string folder;

  void declare(Flags& flags);
};

Verb dev_up_verb();
Verb dev_status_verb();
Verb dev_add_verb();
Verb dev_remove_verb();
Verb dev_restart_verb();
Verb dev_kill_verb();
Verb dev_pause_verb();
Verb dev_resume_verb();
Verb dev_stop_verb();
Verb dev_down_verb();

}  // namespace lockctl
